// The recent changes of one API, and how the user looks at them. It outlives the view.

/** @import { Bytes } from '../api/bytes.js' */

/**
 * @typedef {{ revision: number, key: Bytes, action: string, text: () => string }} Change `text` gives the start of the value.
 * @typedef {{ name: string, values?: object }} Notice why changes may be missing
 * @typedef {{ at: Date, number: number, change?: Change, notice?: Notice }} Line `number` counts the changes up to it.
 */

export const linesMax = 5000;

export class ChangeLog {
  /** @type {Line[]} Oldest first. */
  lines = [];
  count = 0;
  hasDropped = false;
  filter = '';
  /** @type {{ lines: Line[], count: number } | null} */
  paused = null;
  /** @type {Line | undefined} */
  active;

  get isComplete() {
    return this.count === 0 || this.lines.find(({ change }) => change)?.number === 1;
  }

  /** @param {Change} change */
  add(change) {
    this.lines.push({ at: new Date(), number: ++this.count, change });
    if (this.lines.length > linesMax * 1.2) {
      [this.lines, this.hasDropped] = [this.lines.slice(-linesMax), true];
    }
  }

  /** @param {string} name of its text @param {object} [values] */
  note(name, values) {
    if (values || this.lines.at(-1)?.notice?.name !== name) {
      this.lines.push({ at: new Date(), number: this.count, notice: { name, values } });
    }
  }

  togglePause() {
    this.paused = this.paused ? null : { lines: [...this.lines], count: this.count };
  }

  clear() {
    [this.lines, this.hasDropped] = [[], false];
    this.paused &&= { lines: [], count: this.count };
  }
}
