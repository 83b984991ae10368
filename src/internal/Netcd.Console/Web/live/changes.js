// The changes that were seen since the page opened, the last of them with their values.
import { isRemoval } from '../keys/tree.js';

const keptMax = 5000;

/** Of all values together: large ones make the list shorter, and not the tab slow. */
const charactersMax = 30_000_000;

export class Changes {
  constructor() {
    Object.assign(this, { entries: [], forgotten: 0, characters: 0 });
  }

  /** How many there were. */
  get count() {
    return this.forgotten + this.entries.length;
  }

  add({ event, lost }) {
    this.entries.push({ at: new Date(), lost, event: event && { action: event.action, node: event.node } });
    this.characters += lengthOf(event);
    if (this.entries.length > keptMax * 1.2 || this.characters > charactersMax * 1.2) {
      this.forget();
    }
  }

  /** Those of one key, the last one first. */
  of(path) {
    const isOfIt = ({ action, node }) => node.key === path || (isRemoval(action) && path.startsWith(`${node.key}/`));
    return this.entries.filter(({ event }) => event && isOfIt(event)).reverse();
  }

  clear() {
    Object.assign(this, { entries: [], forgotten: this.count, characters: 0 });
  }

  /** The oldest go, many at once. */
  forget() {
    let first = this.entries.length;
    let characters = 0;
    while (first > 0 && this.entries.length - first < keptMax) {
      const length = lengthOf(this.entries[first - 1].event);
      if (characters + length > charactersMax) {
        break;
      }
      characters += length;
      first--;
    }
    this.forgotten += first;
    Object.assign(this, { entries: this.entries.slice(first), characters });
  }
}

const lengthOf = (event) => event?.node.value?.length ?? 0;
