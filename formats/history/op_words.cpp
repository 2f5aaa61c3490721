// The word lists are separated by spaces, and in the form that fold_word returns.
#include "formats/history/op_words.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <string>
#include <utility>

#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

constexpr auto type_synonyms = std::to_array<std::pair<OpType, std::string_view>>({
    {OpType::invoke,
     "invoke invoked invocation call called start started begin begins began request requested req "
     "attempt attempted submit submitted sent "
     "aufruf beginn anfrage anforderung appel debut demande requete llamada inicio solicitud "
     "peticion chamada pedido chiamata inizio richiesta aanroep verzoek wywolanie poczatek zadanie "
     "cagri istek basla вызов начало запрос 调用 开始 请求 呼出 呼び出し 開始 要求 호출 시작 요청"},
    {OpType::ok,
     "ok okay success succeeded successful done complete completed finish finished end ended "
     "return "
     "returned response resp reply replied ack true granted "
     "erfolg erfolgreich fertig ende antwort erledigt succes reussi reussie termine fin reponse "
     "exito exitoso correcto terminado respuesta sucesso concluido fim resposta successo "
     "completato "
     "riuscito fine risposta gelukt klaar antwoord sukces gotowe odpowiedz basarili tamam yanit "
     "успех успешно готово ответ конец 成功 完成 返回 响应 完了 終了 応答 성공 완료 응답"},
    {OpType::fail,
     "fail failed failure failing rejected refused denied false "
     "fehlgeschlagen misslungen abgelehnt verweigert echec echoue refuse fallo fallido rechazado "
     "falha falhou recusado fallito rifiutato mislukt geweigerd porazka odmowa basarisiz "
     "reddedildi "
     "неудача отказ отказано 失败 拒绝 失敗 拒否 실패 거부"},
    {OpType::info,
     "info unknown timeout timedout indeterminate error crashed lost "
     "unbekannt fehler zeituberschreitung inconnu erreur desconocido desconhecido erro sconosciuto "
     "errore onbekend fout nieznany blad bilinmiyor hata неизвестно ошибка таимаут 未知 错误 超时 "
     "不明 エラー タイムアウト 알수없음 오류 시간초과"},
});

constexpr std::string_view acquire_synonyms =
    "acquire acquired acquires acquirelock lockacquired lockacquire lock locked locks trylock "
    "lockgranted obtain obtained obtainlock lockobtained getlock gotlock take taken took takelock "
    "locktaken grab grabbed claim claimed checkout checkedout enter entered "
    "sperren gesperrt sperre belegen belegt erworben erwerben erhalten ubernommen geholt "
    "acquerir acquis acquise verrouiller verrouille verrouillage obtenir obtenu pris prise "
    "adquirir adquirido adquirida bloquear bloqueado bloqueo obtener obtenido tomar tomado obter "
    "obtido bloqueio acquisire acquisito acquisita bloccare bloccato ottenuto preso "
    "verkregen vergrendeld vergrendelen zablokowano zablokowany przejeto uzyskano zajeto "
    "alindi kilitlendi kilitle захвачен захвачена захвачено захват получен получена получено "
    "заблокирован заблокирована заблокировано взят взята взять захватить блокировка "
    "获取 获得 加锁 上锁 锁定 获取锁 获得锁 取得 獲得 ロック ロック取得 획득 잠금 락획득";

constexpr std::string_view release_synonyms =
    "release released releases releaselock lockreleased lockrelease unlock unlocked unlocks free "
    "freed freelock lockfreed relinquish relinquished return returned giveback gaveback drop "
    "dropped "
    "checkin checkedin leave left exit exited letgo "
    "freigeben freigegeben freigabe entsperren entsperrt losgelassen zuruckgegeben "
    "liberer libere liberee liberation deverrouiller deverrouille relache rendu "
    "liberar liberado liberada liberacion liberacao desbloquear desbloqueado soltar soltado "
    "rilasciare rilasciato rilasciata rilascio sbloccare sbloccato liberato "
    "vrijgegeven vrijgeven ontgrendeld zwolniono zwolniony odblokowano odblokowany "
    "birakildi serbestbirakildi acildi освобожден освобождена освобождено освобождение освободить "
    "снят снята снято разблокирован разблокирована отпущен отпущена "
    "释放 解锁 释放锁 解放 解除 アンロック ロック解除 ロック解放 해제 반납 락해제";

}  // namespace

bool list_contains(std::string_view list, std::string_view word) {
  if (word.empty()) return false;
  for (std::size_t at = list.find(word); at != std::string_view::npos;
       at = list.find(word, at + 1)) {
    const std::size_t end = at + word.size();
    if ((at == 0 || list[at - 1] == ' ') && (end == list.size() || list[end] == ' ')) return true;
  }
  return false;
}

std::optional<OpType> type_from_synonym(std::string_view word) {
  const std::string plain = fold_word(word);
  for (const auto& [type, names] : type_synonyms) {
    if (list_contains(names, plain)) return type;
  }
  return std::nullopt;
}

std::string_view lock_operation_from_synonym(std::string_view word) {
  const std::string plain = fold_word(word);
  if (list_contains(acquire_synonyms, plain)) return "acquire";
  return list_contains(release_synonyms, plain) ? "release" : "";
}

bool mentions_operation_in_asian_script(std::string_view text) {
  constexpr unsigned char first_byte_of_kana = 0xE3;  // in UTF-8; the other scripts follow
  for (const std::string_view list : {acquire_synonyms, release_synonyms}) {
    for (const auto letters : std::views::split(list, ' ')) {
      const std::string_view word(letters.begin(), letters.end());
      if (static_cast<unsigned char>(word.front()) >= first_byte_of_kana &&
          text.find(word) != std::string_view::npos)
        return true;
    }
  }
  return false;
}

}  // namespace lockstep
