// Colours JSON and YAML. It only cuts the text into spans, so a wrong token can change a colour but never a character.
import { h, readable } from './element.js';

/** @typedef {{ start: number, end: number, kind: 'name' | 'string' | 'number' | 'literal' | 'comment' }} Token */

/** Each token is an element. The rest of a longer text stays plain, or the page would stall. */
const tokensMax = 20_000;

const yamlNumber = /^([-+]?(\d+(\.\d*)?|\.\d+)(e[-+]?\d+)?|0x[\da-f]+|0o[0-7]+|[-+]?\.inf|\.nan)$/i;
const yamlLiteral = /^(true|True|TRUE|false|False|FALSE|null|Null|NULL|~)$/;

/**
 * @param {string} text the tokenized text, or its start
 * @param {Iterable<Token>} tokens in the order of the text
 */
export function highlight(text, tokens) {
  const parts = [];
  let offset = 0;
  for (const { start, end, kind } of tokens) {
    if (start >= text.length || parts.length === 2 * tokensMax) {
      break;
    }
    if (start >= offset) {
      parts.push(readable(text.slice(offset, start)), h('span', { class: `token-${kind}` }, readable(text.slice(start, end))));
      offset = end;
    }
  }
  return [parts, readable(text.slice(offset))];
}

/** @param {string} json must be valid @returns {Generator<Token>} */
export function* jsonTokens(json) {
  for (const match of json.matchAll(/("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|(true|false|null)|-?\d[\d.eE+-]*/g)) {
    const [whole, string, colon, literal] = match;
    const kind = colon ? 'name' : string ? 'string' : literal ? 'literal' : 'number';
    yield { start: match.index, end: match.index + (string ?? whole).length, kind };
  }
}

/**
 * Asks the parser, since only the context tells a name or a comment from a line of a string.
 * @param {string} text must be valid @param {any} yaml the js-yaml module @returns {Generator<Token>}
 */
export function* yamlTokens(text, yaml) {
  let offset = 0;
  for (const scalar of yamlScalars(text, yaml)) {
    yield* yamlComments(text, offset, scalar.start);
    yield scalar;
    offset = scalar.end;
  }
  yield* yamlComments(text, offset, text.length);
}

/** @param {string} text @param {any} yaml @returns {Generator<Token>} */
function* yamlScalars(text, { parseEvents, EVENT_ID, SCALAR_STYLE }) {
  /** @type {{ isMapping: boolean, children: number }[]} */
  const parents = [];
  for (const { type, style, valueStart, valueEnd } of parseEvents(text, {})) {
    if (type === EVENT_ID.POP) {
      parents.pop();
      continue;
    }
    const parent = parents.at(-1);
    const isName = parent?.isMapping && parent.children++ % 2 === 0;
    if (type !== EVENT_ID.SCALAR && type !== EVENT_ID.ALIAS) {
      parents.push({ isMapping: type === EVENT_ID.MAPPING, children: 0 });
    } else if (type === EVENT_ID.SCALAR && valueStart >= 0) {
      const quote = style === SCALAR_STYLE.SINGLE_QUOTED || style === SCALAR_STYLE.DOUBLE_QUOTED ? 1 : 0;
      const plain = style === SCALAR_STYLE.PLAIN ? text.slice(valueStart, valueEnd) : '';
      const kind = isName ? 'name' : yamlNumber.test(plain) ? 'number' : yamlLiteral.test(plain) ? 'literal' : 'string';
      yield { start: valueStart - quote, end: valueEnd + quote, kind };
    }
  }
}

/** Finds the comments between two scalars. @param {string} text @param {number} from @param {number} to @returns {Generator<Token>} */
function* yamlComments(text, from, to) {
  for (const match of text.slice(from, to).matchAll(/(?<!\S)#[^\r\n]*/g)) {
    yield { start: from + match.index, end: from + match.index + match[0].length, kind: 'comment' };
  }
}
