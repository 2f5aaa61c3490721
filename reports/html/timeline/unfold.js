// The chart and its tables take time to make, so that they wait until somebody asks for them: by
// opening the details, by a link into them, or by a page that shows two of them.

function unfoldWhenAsked() {
  const details = /** @type {HTMLDetailsElement} */ (document.getElementById("everything"));
  let made = false;
  const make = () => {
    if (made || !details.open) return;
    made = true;
    void showEverything();
  };
  details.addEventListener("toggle", make);
  const asked = () => /^#(e|t|hide|step)\b/.test(location.hash) || window.name.startsWith("lockstep-beside");
  const follow = () => {
    if (asked()) details.open = true;
    make();
  };
  window.addEventListener("hashchange", follow);
  follow();
}
unfoldWhenAsked();
