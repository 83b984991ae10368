// A value as people want to look at it.
import { fill, h, readable } from '../parts/element.js';
import { highlight, jsonTokens, yamlTokens } from '../parts/highlight.js';
import { t } from '../parts/words.js';

/** More of a value is shown only when it is asked for. */
const shownMax = 100_000;
const bytesInRow = 16;

/** What a value looks best as. */
export function bestForm(value) {
  return /^\s*[[{]/.test(value) && isJson(value) ? 'json' : 'text';
}

export function isJson(value) {
  try {
    JSON.parse(value);
    return true;
  } catch {
    return false;
  }
}

/** Bytes that are no text the API shows as this sign, and tells nothing more of them. */
export const hasLostBytes = (value) => value?.includes('\ufffd') ?? false;

/** A text field has one kind of line ends; a value with the other kind gets it back from `fromEditor`. */
export const toEditor = (value) => (value ?? '').replace(/\r\n?/g, '\n');

/** Whether all lines end as on Windows. */
export const hasWindowsLineEnds = (value) => value.includes('\r\n') && !/(?<!\r)\n/.test(value);

/** What was typed, as a value: with the line ends that the key had before. */
export const fromEditor = (text, before) =>
  (hasWindowsLineEnds(before ?? '') ? text.replaceAll('\n', '\r\n') : text);

/**
 * JSON with each field on a line of its own, otherwise as it is written: a long number that goes through JavaScript comes out
 * as another one.
 */
export function indent(json) {
  let depth = 0;
  const line = () => `\n${'  '.repeat(depth)}`;
  return json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\s+|[{[]\s*[}\]]|[{}[\],:]/g, (token) => {
    switch (token) {
      case '{': case '[':
        depth++;
        return token + line();
      case '}': case ']':
        depth--;
        return line() + token;
      case ',':
        return token + line();
      case ':':
        return ': ';
      default:
        return token.startsWith('"') ? token : token.replace(/\s+/g, '');
    }
  });
}

/** The value as JSON or as YAML: elements. */
export async function show(value, form) {
  try {
    if (form === 'json') {
      return inPieces(await asJson(value), (text, whole) => highlight(text, jsonTokens(whole)), shownMax);
    }
    const yaml = await import('../vendor/js-yaml.mjs');
    return inPieces(asYaml(value, yaml), (text, whole) => highlight(text, yamlTokens(whole, yaml)), shownMax);
  } catch (problem) {
    return [
      h('p', { class: 'problem' }, t(form === 'json' ? 'notJson' : 'notYaml', { reason: problem.message.split('\n')[0] })),
      inPieces(value, (text) => readable(text), shownMax),
    ];
  }
}

async function asJson(value) {
  if (isJson(value)) {
    return indent(value);
  }
  const yaml = await import('../vendor/js-yaml.mjs');
  const found = yaml.load(value, { schema: withLongNumbers(yaml.CORE_SCHEMA, yaml) });
  if (found === null || typeof found !== 'object') {
    JSON.parse(value); // Tells what is wrong.
  }
  return JSON.stringify(found, (_, part) => (part instanceof LongNumber ? (isJson(part.text) && JSON.rawJSON?.(part.text)) || part.text : part), 2);
}

function asYaml(value, yaml) {
  if (isJson(value)) {
    const found = JSON.parse(value, (_, part, { source } = {}) => (isLong(part, source) ? new LongNumber(source) : part));
    return yaml.dump(found, { schema: withLongNumbers(yaml.DUMP_SCHEMA, yaml), lineWidth: 100 });
  }
  yaml.loadAll(value); // Tells what is wrong.
  return value;
}

/** A number that JavaScript would round, or write otherwise. */
class LongNumber {
  constructor(text) {
    this.text = text;
  }
}

const isLong = (part, source) => typeof part === 'number' && source !== undefined && String(part) !== source;

/** YAML in which such numbers stay as they are written. */
function withLongNumbers(schema, { intCoreTag, floatCoreTag }) {
  return schema.withTags(...[intCoreTag, floatCoreTag].map(({ tagName }) => {
    const tag = schema.tags.find((one) => one.tagName === tagName);
    return {
      ...tag,
      resolve: (source, ...more) => {
        const part = tag.resolve(source, ...more);
        return isLong(part, source) ? new LongNumber(source) : part;
      },
      identify: (part) => (part instanceof LongNumber ? /^-?\d+$/.test(part.text) === (tagName === intCoreTag.tagName) : tag.identify(part)),
      represent: (part) => (part instanceof LongNumber ? part.text : tag.represent(part)),
    };
  }));
}

export function inPieces(whole, write, piece) {
  const content = typeof whole === 'string' && hasWindowsLineEnds(whole) ? whole.replaceAll('\r\n', '\n') : whole;
  const shown = h('pre', { tabindex: 0, dir: 'auto' }, write(content.slice(0, piece), content));
  if (content.length <= piece) {
    return shown;
  }
  const more = h('button', {
    type: 'button',
    onclick: () => {
      fill(shown, write(content, content));
      more.remove();
    },
  }, t('showAll'));
  return [shown, more];
}

export function hexDump(bytes) {
  const lines = [];
  for (let at = 0; at < bytes.length; at += bytesInRow) {
    const row = [...bytes.slice(at, at + bytesInRow)];
    const hex = row.map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const text = row.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '·')).join('');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${hex.padEnd(bytesInRow * 3 - 1)}  ${text}`);
  }
  return lines.join('\n');
}
