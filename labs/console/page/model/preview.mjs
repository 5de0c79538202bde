// Keys and values as the console sends them: null, { text } or { base64 }, with the whole size, and
// `cut` when it is only the beginning. null and empty are different things: a consumer can tell.
import { t } from '../labels.mjs';

const bytes_per_line = 16;

export const views = () => [['text', t('Text')], ['json', 'JSON'], ['hex', 'Hex'], ['integer', t('Integer')]];

function bytesOf(preview) {
  if (preview === null) return new Uint8Array();
  if (preview.bytes) return preview.bytes;
  if (preview.text !== undefined) return new TextEncoder().encode(preview.text);
  return Uint8Array.from(atob(preview.base64), (char) => char.charCodeAt(0));
}

export const sizeOfPreview = (preview) => preview?.size ?? bytesOf(preview).length;

// Bytes can be UTF-8 by chance: the integer 7 is four control characters.
const control = /[\u0000-\u0008\u000B\u000C\u000E-\u001F\u007F]/;

export const isBinary = (preview) =>
  preview !== null && (preview.text === undefined || control.test(preview.text));

const codesOf = (bytes) => [...bytes].map((byte) => byte.toString(16).padStart(2, '0')).join(' ');

// The first bytes, on one line.
export function shortHex(preview, most) {
  const size = sizeOfPreview(preview);
  return codesOf(bytesOf(preview).subarray(0, most)) + (size > most ? ` … ${sizeText(size)}` : '');
}

export function hex(bytes) {
  const lines = [];
  for (let at = 0; at < bytes.length; at += bytes_per_line) {
    const line = [...bytes.subarray(at, at + bytes_per_line)];
    const codes = codesOf(line);
    const letters = line.map((byte) => (byte > 31 && byte < 127 ? String.fromCharCode(byte) : '.'));
    lines.push(`${codes.padEnd(bytes_per_line * 3)} ${letters.join('')}`);
  }
  return lines.join('\n');
}

// Kafka's serializers write integers of 2, 4 and 8 bytes, the highest byte first.
function integer(bytes) {
  if (![1, 2, 4, 8].includes(bytes.length)) return null;
  const value = bytes.reduce((sum, byte) => sum * 256n + BigInt(byte), 0n);
  return BigInt.asIntN(bytes.length * 8, value).toString();
}

const JSON_DEPTH_MAX = 1000; // json_depth_max in labs/grader/model/json_text.h

function isDeeper(value, levels) {
  if (typeof value !== 'object' || value === null) return false;
  return levels === 0 || Object.values(value).some((part) => isDeeper(part, levels - 1));
}

// One line in the table, a line for each field in the whole message.
function json(text, isWhole) {
  try {
    const value = JSON.parse(text);
    if (isDeeper(value, JSON_DEPTH_MAX)) return null;
    // Each number passes as a string, because JavaScript would round a long. A mark tells them apart.
    const marked = text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g,
      (token) => (token[0] === '"' ? `"s${token.slice(1)}` : `"n${token}"`));
    const lines = JSON.stringify(JSON.parse(marked), null, 2).replace(/"[^"\\]*(?:\\.[^"\\]*)*"/g,
      (token) => (token[1] === 's' ? `"${token.slice(2)}` : token.slice(2, -1)));
    return isWhole ? lines : lines.replace(/\n\s*/g, ' ');
  } catch {
    return null;
  }
}

// Text and JSON show what a schema makes of the bytes.
export const inView = (preview, view) => (view === 'text' || view === 'json') && preview?.decoded || preview;

// { text, kind }: kind is null, empty, text, json, hex or integer. What cannot be read as wanted is
// shown as text, and what is no text as hex.
export function shown(preview, view, isWhole = false) {
  if (preview === null) return { text: 'null', kind: 'null' };
  const bytes = bytesOf(preview);
  if (bytes.length === 0) return { text: t('empty'), kind: 'empty' };
  if (view === 'integer' && integer(bytes) !== null) return { text: integer(bytes), kind: 'integer' };
  if (view === 'json' && preview.text !== undefined) {
    const text = json(preview.text, isWhole);
    if (text !== null) return { text, kind: 'json' };
  }
  if (view === 'hex' || isBinary(preview)) return { text: hex(bytes), kind: 'hex' };
  return { text: preview.text, kind: 'text' };
}

export function sizeText(size) {
  const units = [t('bytes'), t('KB'), t('MB'), t('GB'), t('TB')];
  let unit = 0;
  for (; size >= 1000 && unit < units.length - 1; ++unit) size /= 1000;
  return `${unit === 0 || size >= 100 ? Math.round(size) : size.toFixed(1)} ${size === 1 && unit === 0 ? t('byte') : units[unit]}`;
}
