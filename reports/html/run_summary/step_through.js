// Steps through a picture with buttons or the arrow keys. Later rows are dimmed.

/** @param {string} id */
const part = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

function setUpStepThrough() {
  const [play, back, next] = ["tell", "earlier", "later"].map(
    (id) => /** @type {HTMLButtonElement} */ (part(id)));
  const seconds = 3.2;
  let now = -1;  // the current row; -1 shows the whole picture
  let timer = 0;

  const rows = () => [...document.querySelectorAll("[data-run]:not([hidden]) .row:not(.head)")];
  const stop = () => {
    clearInterval(timer);
    timer = 0;
    play.textContent = "Step through";
  };
  /** @param {number} step */
  const show = (step) => {
    const all = rows();
    now = Math.max(-1, Math.min(step, all.length - 1));
    all.forEach((row, index) => {
      row.classList.toggle("later", now >= 0 && index > now);
      row.classList.toggle("now", index === now);
      if (index === now) row.setAttribute("aria-current", "step");
      else row.removeAttribute("aria-current");
    });
    back.disabled = now <= 0;
    next.disabled = now === all.length - 1;
    part("told").textContent = all[now]?.querySelector(".say p")?.textContent ?? "";
    all[now]?.scrollIntoView({ block: "nearest" });
    if (next.disabled) stop();
  };
  /** @param {number} by */
  const go = (by) => {
    stop();
    show(now + by);
  };
  play.addEventListener("click", () => {
    if (timer) return stop();
    show(0);
    if (next.disabled) return;
    timer = window.setInterval(() => show(now + 1), seconds * 1000);
    play.textContent = "Pause";
  });
  back.addEventListener("click", () => go(-1));
  next.addEventListener("click", () => go(1));
  document.addEventListener("keydown", (event) => {
    const target = /** @type {Element} */ (event.target);
    if (event.ctrlKey || event.metaKey || event.altKey || event.shiftKey) return;
    if (target.closest("#everything, input, dialog")) return;
    if (event.key === "ArrowRight" && !next.disabled) go(1);
    else if (event.key === "ArrowLeft" && !back.disabled) go(-1);
    else if (event.key === "Escape") go(-rows().length - 1);
    else return;
    event.preventDefault();
  });
  for (const choice of document.querySelectorAll("#tale input")) {
    choice.addEventListener("change", () => {
      const chosen = /** @type {HTMLInputElement} */ (choice).value;
      for (const run of document.querySelectorAll("[data-run]")) {
        run.toggleAttribute("hidden", run.getAttribute("data-run") !== chosen);
      }
      go(-rows().length - 1);
    });
  }
  part("steps").hidden = false;
}
if (document.getElementById("tale")) setUpStepThrough();
