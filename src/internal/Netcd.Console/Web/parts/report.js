// A part of a view that is read again and again. While the member does not respond, it keeps its content and says how old that is.
import { NoAnswer } from '../api/client.js';
import { isV3Error } from '../api/v3/gateway.js';
import { explain, h, hint, problem, t, time } from './ui.js';
import { update, whole } from './update.js';

export class Report {
  #notice = h('p', { class: 'warning', role: 'status' });
  #content = h('div', { class: 'stack' }, hint(t('loading')));
  element = whole(h('div', { class: 'stack' }, this.#notice, this.#content));
  hasFailed = false;
  /** @type {Date | null} */
  #readAt = null;
  #reads = 0;

  /** @param {() => Promise<unknown>} read returns the content */
  constructor(read) {
    this.read = read;
  }

  /** Reads another subject, for which the old content does not stand in. */
  open = () => {
    this.#readAt = null;
    update(this.#notice);
    update(this.#content, hint(t('loading')));
    return this.refresh();
  };

  refresh = async () => {
    const own = ++this.#reads;
    const { content, error } = await this.read()
      .then((found) => ({ content: found, error: null }), (why) => ({ content: null, error: why }));
    if (own !== this.#reads) {
      return;
    }
    const staleSince = isPassing(error) ? this.#readAt : null;
    update(this.#notice, staleSince && t('staleSince', { time: time(staleSince), reason: explain(error) }));
    this.#content.classList.toggle('stale', staleSince !== null);
    this.hasFailed = error !== null;
    if (!staleSince) {
      this.#readAt = error ? null : new Date();
      update(this.#content, error ? problem(error) : content);
    }
  };
}

/** @param {any} error */
const isPassing = (error) => error instanceof NoAnswer || isV3Error(error, 'timeout') || error?.status >= 500;
