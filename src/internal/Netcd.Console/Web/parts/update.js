// Draws an element again by changing only what differs, so that the focus, selected text and a click in progress survive.
import { listen, listenersOf } from './element.js';

let wholes = 0;

/**
 * Marks an element that has a state of its own. `update` never patches it, and leaves it in place if it gets it again as a child.
 * @template {Element} Whole @param {Whole} element
 */
export function whole(element) {
  element.setAttribute('data-key', `whole-${++wholes}`);
  return element;
}

/**
 * Gives an element these children. Those that it has are kept where they match, and take over the listeners. So a listener must not
 * refer to a new element, unless that is within a `whole`. A row needs a `data-key`.
 * @param {HTMLElement} element @param {...unknown} children as for `h`
 */
export function update(element, ...children) {
  const hadFocus = element.contains(document.activeElement);
  patchChildren(element, children.flat(Infinity).filter((child) => (child ?? false) !== false)
    .map((child) => (child instanceof Node ? child : document.createTextNode(String(child)))));
  if (hadFocus && !element.contains(document.activeElement)) {
    focusOn(element);
  }
  return element;
}

/** Lets the keyboard continue at an element. @param {HTMLElement} element */
export function focusOn(element) {
  element.setAttribute('tabindex', String(element.tabIndex));
  element.focus({ preventScroll: true });
}

/** @param {Element} parent @param {Node[]} wanted */
function patchChildren(parent, wanted) {
  const olds = [...parent.childNodes];
  const keys = olds.map(keyOf);
  let next = 0;
  for (const node of wanted) {
    const match = keys.indexOf(keyOf(node), next);
    if (match < 0) {
      parent.insertBefore(node, olds[next] ?? null);
    } else {
      olds.slice(next, match).forEach((old) => old.remove());
      patch(olds[match], node);
      next = match + 1;
    }
  }
  olds.slice(next).filter((old) => !wanted.includes(old)).forEach((old) => old.remove());
}

/** @param {Node} old @param {Node} wanted */
function patch(old, wanted) {
  if (!(old instanceof Element && wanted instanceof Element)) {
    if (old.nodeValue !== wanted.nodeValue) {
      old.nodeValue = wanted.nodeValue;
    }
  } else if (old !== wanted) {
    old.getAttributeNames().filter((name) => !wanted.hasAttribute(name)).forEach((name) => old.removeAttribute(name));
    [...wanted.attributes].filter(({ name, value }) => old.getAttribute(name) !== value)
      .forEach(({ name, value }) => old.setAttribute(name, value));
    listen(old, listenersOf(wanted));
    patchChildren(old, [...wanted.childNodes]);
  }
}

/** A button or a link never turns into another one under the user's finger. @param {Node} node */
const keyOf = (node) => (node instanceof Element
  ? `${node.nodeName} ${node.getAttribute('data-key') ?? node.getAttribute('aria-label') ?? node.getAttribute('href')
    ?? (node instanceof HTMLButtonElement ? node.textContent : node.classList[0])}`
  : node.nodeName);
