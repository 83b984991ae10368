// What the user holds down. A redraw between the press and the release would lose the click.

/** @type {Element | null} */
let pressed = null;

window.addEventListener('pointerdown', ({ button, target }) => {
  // The popup of a select takes the release.
  pressed = button === 0 && target instanceof Element && !target.closest('select') ? target : null;
}, true);
for (const type of ['pointerup', 'pointercancel', 'contextmenu']) {
  window.addEventListener(type, () => { pressed = null; }, true);
}

/** `:active` covers the keyboard, but Chromium clears it when it synthesizes a mouse move. @param {Element} element */
export const isPressed = (element) => element.contains(pressed) || element.matches(':active');

/** Draws at once, or as soon as nothing in the element is pressed. @param {Element} element @param {() => void} draw */
export function whenReleased(element, draw) {
  if (isPressed(element)) {
    requestAnimationFrame(() => whenReleased(element, draw));
  } else {
    draw();
  }
}
