// Gives the v3 views the shared parts of the page, with types, and the elements that several of them use.
import { explain } from '../api/client.js';
import { formatKey } from '../api/v3/bytes.js';
import { isV3Error } from '../api/v3/gateway.js';
import * as dialog from '../parts/dialog.js';
import * as element from '../parts/element.js';
import { VirtualList } from '../parts/virtual-list.js';
import { t } from '../parts/words.js';

export { checkName, nameToType, tell as notify } from '../parts/dialog.js';
export { fill, preview, readable, refill } from '../parts/element.js';
export { bytes, duration, number, t, time } from '../parts/words.js';
export { facts } from '../keys/key-pane.js';
export { explain };

/** @import { Bytes } from '../api/v3/bytes.js' */

/**
 * @typedef {object} Page What all views share.
 * @property {import('./session.js').V3Session} v3
 * @property {{ isNetcd: boolean } | null} cluster
 * @property {() => void} askForLogin
 * @property {() => void} drawSoon draws the view at the next frame
 * @property {() => void} restart drops all that was read, and opens the view again
 */

/**
 * @typedef {object} View
 * @property {HTMLElement} element
 * @property {() => void} open shows what the address names
 * @property {() => void} [draw]
 * @property {() => void} [close]
 * @property {() => void} [oncluster] follows each look at the cluster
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
 * @type {(options: { title: string, action: string, body: unknown, act: (data: FormData) => Promise<void>, isDangerous?: boolean,
 *   isWide?: boolean, onclose?: () => void }) => { submit: HTMLButtonElement }}
 */
export const ask = /** @type {any} */ (dialog.ask);

/**
 * @type {(options: { attributes: object, size: () => number, row: (index: number) => HTMLElement,
 *   onkey: (key: string, index: number) => boolean })
 *   => { element: HTMLElement, draw: () => void, activate: (index: number) => void }}
 */
export const virtualList = (options) => new VirtualList(/** @type {any} */ (options));

/** @param {string} label @param {() => unknown} onclick */
export const button = (label, onclick, className = '', accessibleName = '') =>
  h('button', { type: 'button', class: className, onclick, 'aria-label': accessibleName || null }, label);

/** @param {string} name @param {object} attributes */
export const textInput = (name, attributes = {}) =>
  h('input', { name, autocomplete: 'off', autocapitalize: 'none', spellcheck: 'false', ...attributes });

/** @param {string} name @param {string[]} values each has a text `NAME_VALUE` */
export const select = (name, values, selected = values[0]) =>
  h('select', { name }, values.map((value) => h('option', { value, selected: value === selected }, t(`${name}_${value}`))));

/** @param {FormData} data @param {string} name */
export const textOf = (data, name) => String(data.get(name) ?? '');

/** @param {Bytes} key @param {string} [className] */
export const keyLabel = (key, className) => named(formatKey(key), className);

/** @param {unknown} text */
export const hint = (text) => h('p', { class: 'hint' }, text);

/** Shows an error, with the login button if that may help. @param {Page} page @param {unknown} error */
export const problem = (page, error) => [
  h('p', { class: 'problem', role: 'alert' }, explain(error)),
  isV3Error(error, 'guest', 'login') && h('div', { class: 'actions' }, button(t('logIn'), page.askForLogin, 'primary')),
];

/** @param {string} label @param {string[]} columns @param {unknown[][]} rows the first cell names its row */
export const table = (label, columns, rows) => h('div', { class: 'table-box', tabindex: 0, role: 'region', 'aria-label': label },
  h('table', null,
    h('thead', null, h('tr', null, columns.map((column) => h('th', { scope: 'col' }, column)))),
    h('tbody', null, rows.map(([name, ...cells]) => h('tr', null,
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
