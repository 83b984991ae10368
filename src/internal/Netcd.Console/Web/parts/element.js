// Makes elements. What a string says goes in as text, whatever it looks like; there is no way to put in markup.

const svgNames = new Set(['svg', 'path', 'line', 'polyline', 'circle', 'text', 'title', 'g']);

/** An element. Names that begin with "on" are listeners, `class` may be a list with gaps, false and null leave out. */
export function h(name, attributes, ...children) {
  const element = svgNames.has(name)
    ? document.createElementNS('http://www.w3.org/2000/svg', name)
    : document.createElement(name);
  for (const [key, value] of Object.entries(attributes ?? {})) {
    set(element, key, value);
  }
  add(element, children);
  return element;
}

/** Puts children in the place of those that are there. */
export function fill(element, ...children) {
  element.replaceChildren();
  add(element, children);
  return element;
}

const listeners = new WeakMap();

export const listenersOf = (element) => listeners.get(element) ?? {};

/** Replaces the listeners of an element by these, which are named by their events. */
export function listen(element, table) {
  listeners.set(element, table);
  Object.keys(table).forEach((type) => element.addEventListener(type, dispatch));
}

const dispatch = (event) => listenersOf(event.currentTarget)[event.type]?.(event);

/**
 * Text of users as people can trust it: characters that are invisible, or that turn the direction of what follows, are
 * shown by their number.
 */
export function readable(text) {
  return text.replace(
    /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u00ad\u034f\u061c\u115f\u1160\u180e\u200b-\u200f\u2028-\u202e\u2060-\u2069\u3164\ufeff\uffa0\ufff9-\ufffb\u{e0000}-\u{e007f}]/gu,
    (character) => `\\u${character.codePointAt(0).toString(16).padStart(4, '0')}`);
}

/** Whether `readable` changes something. */
export const hasSigns = (text) => readable(text) !== text;

/** Also shows the blanks that a page would hide: those at either end of a name or of a part of a path, and repeated ones. */
export const readableName = (text) => readable(text)
  .replace(/(?<=^|[/\p{Zs}])\p{Zs}|\p{Zs}(?=$|\/)/gu, (blank) => `\\u${blank.charCodeAt(0).toString(16).padStart(4, '0')}`)
  .replace(/[\t\n]/g, (blank) => (blank === '\t' ? '\\t' : '\\n'));

/** A name that users gave, as an element: its direction does not touch the rest of the line. */
export const named = (text, className) => h('bdi', { class: className }, readableName(text));

/** The beginning of a value, on one line. */
export const preview = (value) => h('bdi', { class: 'preview' }, readable(value.replace(/\s+/g, ' ')));

function set(element, key, value) {
  if (value === null || value === undefined || value === false) {
    return;
  }
  if (key.startsWith('on')) {
    listen(element, { ...listenersOf(element), [key.slice(2)]: value });
  } else if (key === 'class') {
    const names = [value].flat().filter(Boolean).join(' ');
    if (names) {
      element.setAttribute('class', names);
    }
  } else if (key === 'style') {
    Object.assign(element.style, value); // As an attribute it would be refused by the policy.
  } else if (key === 'value' || key === 'checked' || key === 'selected') {
    element[key] = value;
  } else {
    element.setAttribute(key, value === true ? '' : value);
  }
}

function add(element, children) {
  for (const child of children.flat(Infinity)) {
    if (child !== null && child !== undefined && child !== false) {
      element.append(child);
    }
  }
}
