#include "formats/time/month_names.hpp"

#include <array>
#include <string>

#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

/// The names are in the form that fold_word returns. A prefix of at least three letters matches.
constexpr std::array<std::string_view, 12> months = {
    "january januar janvier enero janeiro gennaio januari stycznia января январь ocak",
    "february februar fevrier fevr febrero fevereiro febbraio februari lutego февраля февраль "
    "subat",
    "march marz maerz mars marzo marco maart mrt marca марта март mart",
    "april avril abril aprile kwietnia апреля апрель nisan",
    "may mai mayo maio maggio mei maja мая маи mayis",
    "june juni juin junio junho giugno czerwca июня июнь haziran",
    "july juli juillet julio julho luglio lipca июля июль temmuz",
    "august aout agosto augustus sierpnia августа август agustos",
    "september septembre septiembre setembro settembre wrzesnia сентября сентябрь eylul",
    "october oktober octobre octubre outubro ottobre pazdziernika октября октябрь ekim",
    "november novembre noviembre novembro listopada ноября ноябрь kasim",
    "december dezember decembre diciembre dezembro dicembre grudnia декабря декабрь aralik"};

}  // namespace

std::optional<int> parse_month(std::string_view name) {
  const std::string plain = fold_word(name);
  const bool latin = !plain.empty() && static_cast<unsigned char>(plain.front()) < 0x80;
  if (plain.size() < (latin ? 3U : 6U)) return std::nullopt;
  if (plain == "jui") return std::nullopt;  // June or July
  for (std::size_t month = 0; month < months.size(); ++month) {
    const std::size_t at = months[month].find(plain);
    const bool begins = at == 0 || (at != std::string_view::npos && months[month][at - 1] == ' ');
    if (begins || months[month].find(" " + plain) != std::string_view::npos) {
      return static_cast<int>(month) + 1;
    }
  }
  return std::nullopt;
}

}  // namespace lockstep
