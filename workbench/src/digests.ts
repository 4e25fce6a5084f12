// The two hashes that identify a released cell. Browsers have no MD5, and offer SHA-256 only to secure origins.
// The key cannot wait for a kernel to compute them, and a library would put third-party code into the committed build.

const MD5_SHIFTS = [7, 12, 17, 22, 5, 9, 14, 20, 4, 11, 16, 23, 6, 10, 15, 21];
const PRIMES: number[] = [];
for (let number = 2; PRIMES.length < 64; number++) {
  if (PRIMES.every((prime) => number % prime)) PRIMES.push(number);
}

const rotate = (word: number, bits: number) => (word >>> bits) | (word << (32 - bits));
const fractionBits = (number: number) => ((number % 1) * 2 ** 32) | 0;

/** Returns the hash that RFC 1321 defines. */
export function md5(text: string): string {
  return digest(text, true, [0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476], ([a, b, c, d], words, step) => {
    const round = step >> 4;
    const mixed = [(b & c) | (~b & d), (d & b) | (~d & c), b ^ c ^ d, c ^ (b | ~d)][round];
    const index = [step, 5 * step + 1, 3 * step + 5, 7 * step][round] % 16;
    const sum = a + mixed + fractionBits(Math.abs(Math.sin(step + 1))) + words[index];
    return [d, (b + rotate(sum, 32 - MD5_SHIFTS[4 * round + (step % 4)])) | 0, b, c];
  });
}

/** Returns the hash that FIPS 180-4 defines. */
export function sha256(text: string): string {
  const initial = PRIMES.slice(0, 8).map((prime) => fractionBits(Math.sqrt(prime)));
  return digest(text, false, initial, ([a, b, c, d, e, f, g, h], words, step) => {
    const [x, y] = [words[step + 1], words[step + 14]];
    const sigmas = (rotate(x, 7) ^ rotate(x, 18) ^ (x >>> 3)) + (rotate(y, 17) ^ rotate(y, 19) ^ (y >>> 10));
    words.push((words[step] + words[step + 9] + sigmas) | 0);
    const input = words[step] + fractionBits(Math.cbrt(PRIMES[step]));
    const first = h + (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) + ((e & f) ^ (~e & g)) + input;
    const second = (rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
    return [(first + second) | 0, a, b, c, (d + first) | 0, e, f, g];
  });
}

type Mix = (state: number[], words: number[], step: number) => number[];

/** Pads a text to blocks of 64 bytes, and mixes each block into the state in 64 steps. */
function digest(text: string, littleEndian: boolean, initial: number[], mix: Mix): string {
  const bytes = new TextEncoder().encode(text);
  const padded = new Uint8Array(Math.ceil((bytes.length + 9) / 64) * 64);
  const view = new DataView(padded.buffer);
  padded.set([...bytes, 0x80]);
  view.setBigUint64(padded.length - 8, BigInt(8 * bytes.length), littleEndian);
  let state = initial;
  for (let offset = 0; offset < padded.length; offset += 64) {
    const words = Array.from({ length: 16 }, (_, index) => view.getInt32(offset + 4 * index, littleEndian));
    let mixed = state;
    for (let step = 0; step < 64; step++) mixed = mix(mixed, words, step);
    state = state.map((word, index) => (word + mixed[index]) | 0);
  }
  for (const [index, word] of state.entries()) view.setInt32(4 * index, word, littleEndian);
  return Array.from(padded.slice(0, 4 * state.length), (byte) => byte.toString(16).padStart(2, "0")).join("");
}
