#include "formats/text/unicode.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>
#include <vector>

namespace lockstep {
namespace {

/// An accent, and each letter that takes it before what both are together.
struct Accent {
  char32_t mark;
  std::u32string_view pairs;
};

// From UnicodeData.txt, field 5 (unicode.org/Public/UCD/latest/ucd/UnicodeData.txt).
constexpr auto accents = std::to_array<Accent>({
    {0x0300,
     U"AÀEÈIÌOÒUÙaàeèiìoòuùÜǛüǜNǸnǹЕЀИЍеѐиѝÂẦâầĂẰăằÊỀêềÔỒôồƠỜơờ"
     U"ƯỪưừYỲyỳWẀwẁ"},
    {0x0301,
     U"AÁEÉIÍOÓUÚYÝaáeéiíoóuúyýCĆcćLĹlĺNŃnńRŔrŕSŚsśZŹzźÜǗüǘGǴgǵ"
     U"ÅǺåǻÆǼæǽØǾøǿΑΆΕΈΗΉΙΊΟΌΥΎΩΏϊΐαάεέηήιίϋΰοόυύωώГЃКЌгѓкќÂẤâấ"
     U"ĂẮăắÊẾêếÔỐôốƠỚơớƯỨưứWẂwẃ"},
    {0x0302,
     U"AÂEÊIÎOÔUÛaâeêiîoôuûCĈcĉGĜgĝHĤhĥJĴjĵSŜsŝWŴwŵYŶyŷẠẬạậẸỆẹệ"
     U"ỌỘọộ"},
    {0x0303, U"AÃNÑOÕaãnñoõIĨiĩUŨuũÂẪâẫĂẴăẵEẼeẽÊỄêễÔỖôỗƠỠơỡƯỮưữYỸyỹ"},
    {0x0304, U"AĀaāEĒeēIĪiīOŌoōUŪuūÜǕüǖÄǞäǟȦǠȧǡÆǢæǣǪǬǫǭÖȪöȫÕȬõȭȮȰȯȱYȲyȳ"},
    {0x0306, U"AĂaăEĔeĕGĞgğIĬiĭOŎoŏUŬuŭУЎИЙийуўẠẶạặ"},
    {0x0307, U"CĊcċEĖeėGĠgġIİZŻzżAȦaȧOȮoȯ"},
    {0x0308, U"AÄEËIÏOÖUÜaäeëiïoöuüyÿYŸΙΪΥΫιϊυϋЕЁІЇеёіїWẄwẅ"},
    {0x0309, U"AẢaảÂẨâẩĂẲăẳEẺeẻÊỂêểIỈiỉOỎoỏÔỔôổƠỞơởUỦuủƯỬưửYỶyỷ"},
    {0x030A, U"AÅaåUŮuů"},
    {0x030B, U"OŐoőUŰuű"},
    {0x030C,
     U"CČcčDĎdďEĚeěLĽlľNŇnňRŘrřSŠsšTŤtťZŽzžAǍaǎIǏiǐOǑoǒUǓuǔÜǙüǚ"
     U"GǦgǧKǨkǩƷǮʒǯjǰHȞhȟ"},
    {0x031B, U"OƠoơUƯuư"},
    {0x0323, U"AẠaạEẸeẹIỊiịOỌoọƠỢơợUỤuụƯỰưựYỴyỵ"},
    {0x0326, U"SȘsșTȚtț"},
    {0x0327, U"CÇcçGĢgģKĶkķLĻlļNŅnņRŖrŗSŞsşTŢtţEȨeȩ"},
    {0x0328, U"AĄaąEĘeęIĮiįUŲuųOǪoǫ"},
    {0x3099,
     U"かがきぎくぐけげこごさざしじすずせぜそぞただちぢつづてでとどはばひびふぶへべほぼうゔゝゞカガ"
     U"キギクグケゲコゴサザ"
     U"シジスズセゼソゾタダチヂツヅテデトドハバヒビフブヘベホボウヴワヷヰヸヱヹヲヺヽヾ"},
    {0x309A, U"はぱひぴふぷへぺほぽハパヒピフプヘペホポ"},
});

struct Composition {
  char32_t letter;
  char32_t mark;
  char32_t whole;
};

template <class Key>
std::vector<Composition> compositions_by(Key key) {
  std::vector<Composition> all;
  for (const Accent& accent : accents) {
    for (std::size_t i = 0; i + 1 < accent.pairs.size(); i += 2) {
      all.push_back({accent.pairs[i], accent.mark, accent.pairs[i + 1]});
    }
  }
  std::sort(all.begin(), all.end(),
            [&](const Composition& a, const Composition& b) { return key(a) < key(b); });
  return all;
}

// Hangul is put together by counting (The Unicode Standard, section 3.12).
constexpr char32_t first_syllable = 0xAC00;
constexpr char32_t syllables = 11'172;
constexpr char32_t vowels = 21;
constexpr char32_t endings = 28;

/// Both as one character, or zero.
char32_t together(char32_t letter, char32_t mark) {
  if (letter >= 0x1100 && letter < 0x1113 && mark >= 0x1161 && mark < 0x1161 + vowels) {
    return first_syllable + ((letter - 0x1100) * vowels + (mark - 0x1161)) * endings;
  }
  const bool open = letter >= first_syllable && letter < first_syllable + syllables &&
                    (letter - first_syllable) % endings == 0;
  if (open && mark > 0x11A7 && mark < 0x11A7 + endings) return letter + (mark - 0x11A7);
  if (mark < 0x300 || (mark > 0x328 && mark != 0x3099 && mark != 0x309A)) return 0;
  const auto key = [](const Composition& one) { return std::pair(one.letter, one.mark); };
  static const std::vector<Composition> all = compositions_by(key);
  const auto found = std::lower_bound(
      all.begin(), all.end(), std::pair(letter, mark),
      [&](const Composition& one, const auto& wanted) { return key(one) < wanted; });
  return found != all.end() && key(*found) == std::pair(letter, mark) ? found->whole : 0;
}

char32_t without_accent(char32_t letter) {
  const auto key = [](const Composition& one) { return one.whole; };
  static const std::vector<Composition> all = compositions_by(key);
  for (int marks = 0; marks < 3; ++marks) {  // Vietnamese has two
    const auto found = std::lower_bound(
        all.begin(), all.end(), letter,
        [&](const Composition& one, char32_t wanted) { return key(one) < wanted; });
    if (found == all.end() || found->whole != letter || found->mark > 0x3000) break;
    letter = found->letter;
  }
  return letter;
}

char32_t small(char32_t letter) {
  const bool latin = (letter >= 'A' && letter <= 'Z') || (letter >= 0xC0 && letter < 0xDF);
  const bool greek = letter >= 0x391 && letter <= 0x3A9;
  const bool cyrillic = letter >= 0x410 && letter < 0x430;
  if (latin || greek || cyrillic) return letter + 0x20;
  if (letter >= 0x400 && letter < 0x410) return letter + 0x50;
  if (letter == 0x141) return 'l';
  if (letter == 0x130 || letter == 0x131) return 'i';
  return letter;
}

/// Beyond ASCII: blanks, dashes, quotes and signs.
bool is_sign(char32_t c) {
  return (c >= 0x80 && c < 0xC0) || c == 0xD7 || c == 0xF7 || (c >= 0x300 && c < 0x370) ||
         (c >= 0x2000 && c < 0x2C00) || (c >= 0x3000 && c < 0x3040) ||
         (c >= 0xFE00 && c < 0xFF10) || c >= 0x1F000;
}

}  // namespace

char32_t take_character(std::string_view& text) {
  const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(text[i]); };
  const unsigned char first = byte(0);
  const std::size_t size = first < 0xC0 ? 1 : first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
  char32_t whole = size == 1 ? first : first & (0x7FU >> size);
  for (std::size_t i = 1; i < size; ++i) {
    if (i == text.size() || (byte(i) & 0xC0) != 0x80) {
      text.remove_prefix(1);
      return first;
    }
    whole = whole << 6 | (byte(i) & 0x3F);
  }
  text.remove_prefix(size);
  return whole;
}

void append_character(std::string& text, char32_t point) {
  const auto tail = [&](int shift) { return static_cast<char>(0x80 | (point >> shift & 0x3F)); };
  if (point < 0x80) {
    text += static_cast<char>(point);
  } else if (point < 0x800) {
    (text += static_cast<char>(0xC0 | point >> 6)) += tail(0);
  } else if (point < 0x10000) {
    ((text += static_cast<char>(0xE0 | point >> 12)) += tail(6)) += tail(0);
  } else {
    (((text += static_cast<char>(0xF0 | point >> 18)) += tail(12)) += tail(6)) += tail(0);
  }
}

std::string composed(std::string_view text) {
  std::string whole;
  whole.reserve(text.size());
  char32_t last = 0;
  std::size_t begin = 0;  // of the last character
  while (!text.empty()) {
    const char32_t next = take_character(text);
    const char32_t both = next < 0x300 || last == 0 ? 0 : together(last, next);
    if (both != 0) {
      whole.resize(begin);
    } else {
      begin = whole.size();
    }
    last = both != 0 ? both : next;
    append_character(whole, last);
  }
  return whole;
}

std::string plain_word(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    char32_t c = take_character(text);
    if (c >= 0x80) c = without_accent(c);
    c = small(c);
    const bool counts = c < 0x80 ? (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') : !is_sign(c);
    if (counts) append_character(plain, c);
  }
  return plain;
}

}  // namespace lockstep
