// What the page remembers in this browser: how it looks and speaks, and nothing else.

const names = ['language', 'colours', 'readOnly'];

export const preference = (name) => storage()?.getItem(`netcd.${name}`) ?? null;

export function prefer(name, value) {
  if (!names.includes(name)) {
    throw new Error(`${name} is not remembered.`);
  }
  storage()?.setItem(`netcd.${name}`, value);
}

/** Null where the reader's browser keeps nothing. */
function storage() {
  try {
    return window.localStorage;
  } catch {
    return null;
  }
}
