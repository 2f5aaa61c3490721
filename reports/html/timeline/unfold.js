// Building the chart and its tables is slow, so it waits until they are needed: when the reader
// opens the details, or a link points into them.

function buildChartOnDemand() {
  const details = /** @type {HTMLDetailsElement} */ (document.getElementById("everything"));
  let made = false;
  const make = () => {
    if (made || !details.open) return;
    made = true;
    void showEverything();
  };
  details.addEventListener("toggle", make);
  const asked = () => /^#(e|t|hide|step)\b/.test(location.hash);
  const follow = () => {
    if (asked()) details.open = true;
    make();
  };
  window.addEventListener("hashchange", follow);
  follow();
}
buildChartOnDemand();
