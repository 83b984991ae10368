// Gives the views the shared parts of the page, with types, and the elements that several of them use.
import { explain, now } from '../api/client.js';
import { formatKey } from '../api/bytes.js';
import * as dialog from './dialog.js';
import * as element from './element.js';
import { VirtualList } from './virtual-list.js';
import { dateAndTime, duration, t } from './words.js';

export { askForLogin, checkName, mayDiscard, nameToType, offerLogin, staysOpen, tell as notify } from './dialog.js';
export { fill, preview, readable } from './element.js';
export { bytes, duration, number, t, time } from './words.js';
export { explain };

/** @import { Bytes } from '../api/bytes.js' */

/**
 * @typedef {object} Page What all views share.
 * @property {import('../v3/session.js').V3Session} v3
 * @property {import('../page/status.js').Status} status
 * @property {() => void} drawSoon draws the view at the next frame
 * @property {() => void} restart drops all that was read, and opens the view again
 */

/**
 * @typedef {object} View
 * @property {HTMLElement} element
 * @property {() => void} open shows what the address names
 * @property {() => void} [draw]
 * @property {() => void} [close]
 * @property {() => Promise<unknown>} refresh is called every few seconds: reads what no watch brings, and retries what has failed
 * @property {() => void} [reload] reads all again, since changes were missed. It keeps typed text.
 * @property {() => void} [onstatus] follows each change of the page's status
 * @property {() => boolean} [isUnsaved]
 */

/**
 * @type {<Name extends keyof HTMLElementTagNameMap>(name: Name, attributes?: object | null, ...children: unknown[])
 *   => HTMLElementTagNameMap[Name]}
 */
export const h = /** @type {any} */ (element.h);

/** @type {(text: string, className?: string) => HTMLElement} */
export const named = /** @type {any} */ (element.named);

/** @type {(label: string, input: HTMLElement, hint?: string) => HTMLElement} */
export const field = /** @type {any} */ (dialog.field);

/**
 * @type {(options: { title: string, action?: string, body: unknown, act?: (data: FormData) => Promise<unknown>, isDangerous?: boolean,
 *   isWide?: boolean, isLogin?: boolean, onclose?: () => void }) => { dialog: HTMLDialogElement, submit: HTMLButtonElement }}
 */
export const ask = /** @type {any} */ (dialog.ask);

/**
 * @type {(options: { attributes: object, size: () => number, row: (index: number) => HTMLElement,
 *   onkey: (key: string, index: number) => boolean, onactive?: (index: number) => void })
 *   => { element: HTMLElement, active: number, draw: () => void, activate: (index: number) => void }}
 */
export const virtualList = (options) => new VirtualList(/** @type {any} */ (options));

/** @param {string} label @param {() => unknown} onclick */
export const button = (label, onclick, className = '', accessibleName = '') =>
  h('button', { type: 'button', class: className, onclick, 'aria-label': accessibleName || null }, label);

/** @param {string} name @param {object} attributes */
export const textInput = (name, attributes = {}) =>
  h('input', { name, type: 'text', autocomplete: 'off', autocapitalize: 'none', spellcheck: 'false', ...attributes });

/** @param {string} name @param {string[]} values each has a text `NAME_VALUE` */
export const select = (name, values, selected = values[0]) =>
  h('select', { name }, values.map((value) => h('option', { value, selected: value === selected }, t(`${name}_${value}`))));

/** @param {string} name is also that of its text @param {boolean} checked */
export const checkbox = (name, checked) => h('label', { class: 'check' }, h('input', { type: 'checkbox', name, checked }), t(name));

/** @param {FormData} data @param {string} name */
export const textOf = (data, name) => String(data.get(name) ?? '');

/** @param {Bytes} key @param {string} [className] */
export const keyLabel = (key, className) => named(formatKey(key), className);

/** @param {unknown} text */
export const hint = (text) => h('p', { class: 'hint' }, text);

/** @param {unknown[]} texts */
export const consequences = (texts) => h('ul', { class: 'consequences' }, texts.filter(Boolean).map((text) => h('li', null, text)));

/** @param {unknown[]} rows pairs of a name and a value, or nothing */
export const facts = (rows) => h('dl', { class: 'facts' }, rows.filter(Array.isArray)
  .map(([name, value]) => h('div', { 'data-key': name }, h('dt', null, name), h('dd', null, value))));

/** A time that is left, which counts down. @param {number} expires in Unix ms, by the member's clock */
export const countdown = (expires) =>
  h('time', { class: 'countdown', datetime: new Date(expires).toISOString(), title: dateAndTime(expires) }, timeLeft(expires));

/** @param {number} expires */
const timeLeft = (expires) => (expires > now() ? t('inTime', { time: duration((expires - now()) / 1000) }) : t('due'));

setInterval(() => document.querySelectorAll('.countdown').forEach((shown) => {
  /** @type {Text} */ (shown.firstChild).data = timeLeft(Date.parse(shown.getAttribute('datetime') ?? ''));
}), 1000);

/** Downloads a file. @param {string} name @param {string | Blob} content */
export function saveFile(name, content) {
  const url = URL.createObjectURL(new Blob([content]));
  h('a', { href: url, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}

/** Shows an error, with the login button if that may help. @param {any} error */
export const problem = (error) => [
  h('p', { class: 'problem', role: 'alert' }, explain(error)),
  dialog.offerLogin(error) && h('div', { class: 'actions' }, dialog.offerLogin(error)),
];

/** @param {string} label @param {string[]} columns @param {unknown[][]} rows the first cell names its row */
export const table = (label, columns, rows) => h('div', { class: 'table-box', tabindex: 0, role: 'region', 'aria-label': label },
  h('table', null,
    h('thead', null, h('tr', null, columns.map((column) => h('th', { scope: 'col' }, column)))),
    h('tbody', null, rows.map(([name, ...cells]) => h('tr', { 'data-key': name instanceof Node ? name.textContent : name },
      h('th', { scope: 'row' }, name), cells.map((cell, index) => h('td', { 'data-name': columns[index + 1] }, cell)))))));

/**
 * Maps items with few requests at a time: a browser has six connections to a server.
 * @template Item, Result @param {Item[]} items @param {(item: Item) => Promise<Result>} read
 */
export async function readEach(items, read) {
  const concurrency = 3;
  const results = [];
  for (let start = 0; start < items.length; start += concurrency) {
    results.push(...await Promise.all(items.slice(start, start + concurrency).map(read)));
  }
  return results;
}
