// The simulator, which stands in the page as compressed WebAssembly, as a few functions.

/** @param {string} id */
export const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** @param {string} letters */
export function bytesOf(letters) {
  const text = atob(letters);
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
}

/**
 * What a program may ask of its system: it may end, and say why. There are no files and no clock.
 * @param {() => WebAssembly.Memory} memory
 */
function systemFor(memory) {
  const refused = 8;  // "there is no such file", of WASI's error codes
  const known = {
    /** @param {number} code */
    proc_exit(code) {
      throw new Error(`the simulator ended with ${code}`);
    },
    /** @param {number} file @param {number} parts @param {number} count @param {number} written */
    fd_write(file, parts, count, written) {
      const view = new DataView(memory().buffer);
      let bytes = 0;
      for (let i = 0; i < count; i++) {
        const length = view.getUint32(parts + 8 * i + 4, true);
        const text = new Uint8Array(memory().buffer, view.getUint32(parts + 8 * i, true), length);
        console.error(new TextDecoder().decode(text));
        bytes += length;
      }
      view.setUint32(written, bytes, true);
      return 0;
    },
  };
  return new Proxy(known, { get: (all, name) => Reflect.get(all, name) ?? (() => refused) });
}

/**
 * @param {Uint8Array} program
 * @returns {Promise<Simulator>}
 */
export async function simulatorOf(program) {
  const module = await WebAssembly.compile(/** @type {BufferSource} */ (program));
  const system = systemFor(() => /** @type {WebAssembly.Memory} */ (has.memory));
  const imports = Object.fromEntries(WebAssembly.Module.imports(module).map(
    ({ name }) => [name, Reflect.get(system, name)]));
  const instance = await WebAssembly.instantiate(module, { wasi_snapshot_preview1: imports });
  const has = /** @type {any} */ (instance.exports);
  has._initialize();

  /** @param {string} name @param {string} given @param {...number} numbers */
  const ask = (name, given, ...numbers) => {
    const bytes = new TextEncoder().encode(given);
    const room = has.room(bytes.length);  // first: when memory grows, its buffer is another one
    new Uint8Array(has.memory.buffer, room, bytes.length).set(bytes);
    has[name](...numbers);
    return new TextDecoder().decode(new Uint8Array(has.memory.buffer, has.answer_at(), has.answer_bytes()));
  };
  return {
    choices: JSON.parse(ask("choices", "")),
    openFile: (text) => JSON.parse(ask("open_file", text)),
    openSaved: (name) => JSON.parse(ask("open_saved", name)),
    openChallenge: (name) => JSON.parse(ask("open_challenge", name)),
    change: (...changes) => JSON.parse(ask("change", changes.join("\n"))),
    pull: (grip, milliseconds) => JSON.parse(ask("pull", "", grip, milliseconds)),
    judge: () => JSON.parse(ask("judge", "")),
    save: () => ask("save", ""),
  };
}

export async function unpackSimulator() {
  const packed = bytesOf((byId("simulator").textContent ?? "").trim());
  const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream("gzip"));
  return simulatorOf(new Uint8Array(await new Response(stream).arrayBuffer()));
}
