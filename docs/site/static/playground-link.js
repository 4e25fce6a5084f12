// Converts code to and from the text in a shared link: UTF-8, then zlib, then base64url. zlib's checksum detects damage.

const MAX_CODE_BYTES = 50_000;
const MAX_ENCODED_LENGTH = 70_000; // Code of the maximum size fits in this, even if it does not compress.
const CHUNK_BYTES = 256; // zlib expands data at most 1,032 times, so small chunks bound the work done beyond the limit.
const LIMIT = `the limit of ${MAX_CODE_BYTES.toLocaleString("en-US")} bytes`;

export async function encode(code) {
  const blob = new Blob([code]);
  if (blob.size > MAX_CODE_BYTES)
    throw new Error(`This code cannot be shared: its ${blob.size.toLocaleString("en-US")} bytes exceed ${LIMIT}.`);
  const compressed = await new Response(blob.stream().pipeThrough(new CompressionStream("deflate"))).arrayBuffer();
  const binary = Array.from(new Uint8Array(compressed), (byte) => String.fromCharCode(byte)).join("");
  return btoa(binary).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

export async function decode(encoded) {
  const tooLarge = new Error(`This link cannot be opened, because its code exceeds ${LIMIT}.`);
  if (encoded.length > MAX_ENCODED_LENGTH) throw tooLarge;
  try {
    // Email programs wrap long links, and a link at the end of a sentence often takes the punctuation with it.
    const base64url = decodeURIComponent(encoded).match(/^[\w\s-]*/)[0];
    const bytes = Uint8Array.from(atob(base64url.replaceAll("-", "+").replaceAll("_", "/")), (c) => c.charCodeAt(0));
    const reader = inChunks(bytes).pipeThrough(new DecompressionStream("deflate")).getReader();
    const decoder = new TextDecoder("utf-8", { fatal: true });
    let code = "";
    for (let size = 0; ;) {
      const { done, value } = await reader.read();
      if (done) return code + decoder.decode();
      size += value.length;
      if (size > MAX_CODE_BYTES) {
        await reader.cancel();
        throw tooLarge;
      }
      code += decoder.decode(value, { stream: true });
    }
  } catch (error) {
    if (error === tooLarge) throw error;
    throw new Error("This link is damaged or incomplete. Check that you copied all of it, or ask for a new one.");
  }
}

function inChunks(bytes) {
  let offset = 0;
  return new ReadableStream({
    pull(controller) {
      if (offset < bytes.length) controller.enqueue(bytes.subarray(offset, offset + CHUNK_BYTES));
      else controller.close();
      offset += CHUNK_BYTES;
    },
  });
}
