// Exports and imports a scenario as a link or a file.
import { byId } from "./dom.js";
import { decodeBase64 } from "./simulator.js";

/** Encodes a scenario file for a URL: raw deflate, then base64url. @param {string} text */
export async function encodeScenario(text) {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream("deflate-raw"));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  const base64 = btoa(String.fromCharCode(...bytes));
  return base64.replaceAll("+", "-").replaceAll("/", "_").replace(/=+$/, "");
}

/** The inverse of encodeScenario(). @param {string} encoded */
export async function decodeScenario(encoded) {
  const bytes = decodeBase64(encoded.replaceAll("-", "+").replaceAll("_", "/"));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate-raw"));
  return new TextDecoder().decode(await new Response(stream).arrayBuffer());
}

/** @param {string} text */
export function downloadScenario(text) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([text], { type: "application/toml" }));
  link.download = "scenario.toml";
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 1000);
}

/**
 * Calls the listener with the text of a file that the user chooses, or drops on the page.
 * @param {(text: string) => void} listener
 */
export function onFileOpened(listener) {
  const input = /** @type {HTMLInputElement} */ (byId("file"));
  const read = async (/** @type {FileList | null | undefined} */ files) => {
    if (files?.length) listener(await files[0].text());
  };
  byId("open").addEventListener("click", () => input.click());
  input.addEventListener("change", async () => {
    await read(input.files);
    input.value = "";
  });
  document.addEventListener("dragover", (event) => event.preventDefault());
  document.addEventListener("drop", (event) => {
    event.preventDefault();
    void read(event.dataTransfer?.files);
  });
}
