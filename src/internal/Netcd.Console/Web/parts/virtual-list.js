// A list of any length, of which only the visible rows exist.
import { fill, h } from './element.js';
import { isPressed } from './press.js';

/** Browsers cannot lay out more than some ten million pixels; above that, scrolling covers more rows a pixel. */
const heightMax = 15_000_000;

/**
 * Rows of one height in a box that scrolls. One row is active: arrows, Page Up, Page Down, Home and End move it, and screen
 * readers are told of it without that the focus leaves the box.
 */
export class VirtualList {
  /**
   * @param options.attributes what the box is, such as its role and label
   * @param options.size gives the number of rows at the moment
   * @param options.row makes a row's element from its place
   * @param options.onkey gets keys that the list does not know, with the place of the active row
   * @param options.onactive told when another row becomes active
   */
  constructor({ attributes, size, row, onkey = () => false, onactive = () => {} }) {
    this.size = size;
    this.row = row;
    this.onkey = onkey;
    this.onactive = onactive;
    this.active = -1;
    this.content = h('div', { class: 'list-content', role: 'presentation' });
    this.element = h('div', {
      tabindex: 0, ...attributes, class: ['list', attributes.class], onscroll: () => this.draw(), onkeydown: (event) => this.press(event),
    }, this.content);
    this.prefix = `list-${Math.random().toString(36).slice(2, 8)}`;
    this.sizes = new ResizeObserver(() => this.draw());
    this.sizes.observe(this.element);
  }

  get count() {
    return this.size();
  }

  get rowHeight() {
    return this.measured ??= parseFloat(getComputedStyle(this.element).getPropertyValue('--row')) || 28;
  }

  /** Draws anew, at the next frame: as often as it is called before, it is done once. */
  draw() {
    this.frame ??= requestAnimationFrame(() => {
      this.frame = null;
      if (isPressed(this.content)) {
        this.draw(); // A row that is pressed stays until it is let go, or its click would be lost.
      } else {
        this.drawNow();
      }
    });
  }

  activate(place, { isShown = true } = {}) {
    this.active = Math.max(0, Math.min(place, this.count - 1));
    if (isShown) {
      this.show(this.active);
    }
    this.draw();
  }

  /** Scrolls as little as it takes. */
  show(place) {
    this.fit();
    const view = this.element.clientHeight;
    const top = place * this.rowHeight;
    const first = this.element.scrollTop * this.scale(view);
    if (top < first) {
      this.element.scrollTop = top / this.scale(view);
    } else if (top + this.rowHeight > first + view) {
      this.element.scrollTop = (top + this.rowHeight - view) / this.scale(view);
    }
  }

  /** Makes room for all rows, of which there may be more or less than at the last time. */
  fit() {
    this.content.style.height = `${Math.min(heightMax, this.count * this.rowHeight)}px`;
  }

  scale(view) {
    const whole = this.count * this.rowHeight;
    return whole > heightMax ? (whole - view) / (heightMax - view) : 1;
  }

  drawNow() {
    this.active = Math.min(this.active, this.count - 1);
    const view = this.element.clientHeight;
    const { scrollTop } = this.element;
    const offset = scrollTop * this.scale(view);
    const first = Math.max(0, Math.floor(offset / this.rowHeight) - 4);
    const last = Math.min(this.count, Math.ceil((offset + view) / this.rowHeight) + 4);
    const rows = [];
    for (let place = first; place < last; place++) {
      const element = this.row(place);
      element.id = `${this.prefix}-${place}`;
      element.classList.add('row');
      element.classList.toggle('active', place === this.active);
      element.style.top = `${scrollTop + place * this.rowHeight - offset}px`;
      element.addEventListener('click', () => this.activate(place, { isShown: false }));
      rows.push(element);
    }
    this.fit();
    fill(this.content, rows);
    if (this.active >= first && this.active < last) {
      this.element.setAttribute('aria-activedescendant', `${this.prefix}-${this.active}`);
    } else {
      this.element.removeAttribute('aria-activedescendant');
    }
  }

  press(event) {
    if (event.ctrlKey || event.altKey || event.metaKey || event.target !== this.element) {
      return;
    }
    const page = Math.max(1, Math.floor(this.element.clientHeight / this.rowHeight) - 1);
    const steps = { ArrowDown: 1, ArrowUp: -1, PageDown: page, PageUp: -page, Home: -this.count, End: this.count };
    if (event.key in steps && this.count > 0) {
      this.activate(this.active < 0 && event.key !== 'End' ? 0 : this.active + steps[event.key]);
      this.onactive(this.active);
    } else if (!this.onkey(event.key, this.active)) {
      return;
    }
    event.preventDefault();
  }
}
