#pragma once
// The vocabulary of vocabulary.hpp in German, French, Spanish, Portuguese, Italian, Dutch, Polish,
// Turkish, Russian, Chinese, Japanese and Korean. Words are in lower case and have no accents, as
// fold_word returns them.

#include <array>
#include <string_view>
#include <utility>

#include "formats/logs/heuristics/vocabulary.hpp"

namespace lockstep {

inline constexpr auto translated_words = std::to_array<std::pair<LockWord, std::string_view>>({
    {LockWord::lock,
     "sperre verrou bloqueo cerrojo candado bloqueio trava blocco lucchetto vergrendeling blokada "
     "blokade blokady kilit kilidi kilidini блокировка блокировку блокировки блокировкои лок замок "
     "锁 鎖 ロック 락 잠금"},
    {LockWord::acquired,
     "erworben erhalten bekommen geholt gesetzt gesperrt belegt ubernommen erlangt genommen "
     "acquis acquise obtenu obtenue pris prise verrouille verrouillee "
     "adquirido adquirida adquirio obtenido obtenida tomado tomada bloqueado conseguido "
     "obtido obtida travado adquiriu acquisito acquisita ottenuto ottenuta preso presa bloccato "
     "verkregen vergrendeld uzyskano uzyskal zajeto przejeto przejal zablokowano zablokowal "
     "alindi aldi edinildi kilitlendi получена получен получено получил получила захвачена "
     "захвачен "
     "захвачено захватил захватила взята взят взято взял взяла заблокирован заблокирована "
     "获取 获得 加锁 上锁 拿到 抢到 取得 獲得 획득 취득"},
    {LockWord::released,
     "freigegeben entsperrt aufgehoben gelost losgelassen zuruckgegeben abgegeben frei "
     "libere liberee relache relachee deverrouille deverrouillee rendu "
     "liberado liberada libero liberou soltado solto desbloqueado destravado "
     "rilasciato rilasciata sbloccato sbloccata liberato vrijgegeven ontgrendeld losgelaten "
     "zwolniono zwolniona zwolnil odblokowano birakildi birakti acildi "
     "освобождена освобожден освобождено освободил освободила снята снят снято снял сняла отпущена "
     "отпущен отпустил отпустила разблокирован разблокирована "
     "释放 解锁 放开 解放 解除 手放 해제 반환 반납"},
    {LockWord::waiting,
     "wartet warte warten attend attente attendant espera esperando aguardando aguarda attesa "
     "attende "
     "wacht wachten czeka oczekiwanie oczekuje bekliyor bekleniyor ждет ожидание ожидает 等待 待機 "
     "待ち 待って 대기"},
    {LockWord::trying,
     "versuche versucht anfordern angefordert fordert tente tentative demande demandee intentando "
     "intenta intento solicitando solicita solicitado tentando tenta tentativo richiede richiesto "
     "probeert aangevraagd proba probuje deniyor пытается попытка запрос запрашивает запрошена "
     "尝试 "
     "请求 試行 要求 시도 요청"},
    {LockWord::failure,
     "fehlgeschlagen gescheitert zeituberschreitung abgelehnt verweigert echec echoue refuse "
     "refusee "
     "impossible fallo fallido fallida rechazado imposible falha falhou recusado fallito fallita "
     "impossibile rifiutato mislukt geweigerd nieudane odmowa basarisiz alinamadi ошибка отказ "
     "отказано неудача удалось 失败 超时 失敗 拒否 タイムアウト 실패 거부"},
    {LockWord::negation,
     "nicht kein keine keinen niemals pas aucun non jamais mai nunca nao niet geen nie не нет 未 "
     "没有 无法 "
     "できません ません 못 않"},
    {LockWord::contention,
     "bereits schon gehalten deja detenu detenue ya ocupado ocupada gia occupato occupata reeds "
     "bezet juz zajety zajeta zaten уже занят занята удерживается 已被 被 既に 使用中 이미"},
    {LockWord::lock_label, "fur auf namens pour sur para sobre per voor dla для на"},
    {LockWord::owner_label, "von durch par por da door przez 由"},
    {LockWord::qualifier,
     "nach bis apres jusqu despues hasta depois ate dopo fino tot po через после до"},
    {LockWord::filler,
     "die der das den dem ein eine hat wurde wird ist gibt erfolgreich le la les un une ete est du "
     "de "
     "el los una ha sido fue esta con exito correctamente foi com sucesso il lo stato stata con "
     "successo het een heeft is zostala zostal basariyla был была было успешно 成功 了 到 を が は "
     "しました 을 를 이 가"},
});

}  // namespace lockstep
