// Small helpers for the DOM.

/** @param {string} id */
export const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** @param {string} text @param {() => void} onClick */
export function createButton(text, onClick) {
  const button = document.createElement("button");
  button.type = "button";
  button.textContent = text;
  button.addEventListener("click", onClick);
  return button;
}

/** @param {Element} target @param {Element} source */
function copyAttributes(target, source) {
  for (const name of target.getAttributeNames()) {
    if (!source.hasAttribute(name)) target.removeAttribute(name);
  }
  for (const name of source.getAttributeNames()) {
    const value = source.getAttribute(name) ?? "";
    if (target.getAttribute(name) !== value) target.setAttribute(name, value);
  }
}

/**
 * Makes the children of `target` equal to those of `source`, and reuses the unchanged ones. A drag
 * changes few nodes, and laying out all of them again takes most of a frame.
 * @param {Node} target
 * @param {Node} source
 */
export function patchChildren(target, source) {
  const old = [...target.childNodes];
  const children = [...source.childNodes];
  children.forEach((child, i) => {
    if (i >= old.length) target.appendChild(child);
    else if (old[i].isEqualNode(child)) return;
    else if (old[i].nodeName !== child.nodeName) old[i].replaceWith(child);
    else if (child instanceof Element) {
      copyAttributes(/** @type {Element} */ (old[i]), child);
      patchChildren(old[i], child);
    } else old[i].nodeValue = child.nodeValue;
  });
  for (const extra of old.slice(children.length)) extra.remove();
}
