// Every change below a key, one after another, for as long as the page is open.
import { NoAnswer, open, Refusal, request } from './client.js';

/** A stream of netcd shows a sign of life every 30 seconds. */
const silenceMs = 45_000;
const historyCleared = 401;

/**
 * Follows the changes and knows at which index it stands, so that nothing is missed when a connection breaks. If the
 * cluster has forgotten events that were not seen yet, it says which.
 *
 * netcd continues a stream from any index. etcd sends nothing more on a stream after an event from the past, so there one
 * request follows another.
 */
export class Feed {
  /**
   * @param options.onevent gets each event
   * @param options.onlost gets the indexes between which events were missed; what was read before is out of date
   * @param options.onrestore told when the cluster is behind what was seen; the feed has stopped then
   * @param options.onstate gets 'live', 'waiting' while no member answers, or the refusal
   */
  constructor({ onevent, onlost, onrestore, onstate }) {
    Object.assign(this, { onevent, onlost, onrestore, onstate, path: null, isPaused: false });
  }

  /** From the event after `index` on. */
  start(path, index, isStreaming) {
    this.stop();
    Object.assign(this, { path, index, isStreaming });
    if (!this.isPaused) {
      this.control = new AbortController();
      this.run(this.control.signal);
    }
  }

  /** Leaves its connection to others for a while; afterwards it goes on where it stood. */
  pause(isPaused) {
    if (isPaused === this.isPaused) {
      return;
    }
    this.isPaused = isPaused;
    if (isPaused) {
      this.control?.abort();
    } else if (this.path) {
      this.start(this.path, this.index, this.isStreaming);
    }
  }

  stop() {
    this.control?.abort();
    this.path = null;
  }

  async run(signal) {
    let pauseMs = 250;
    while (!signal.aborted) {
      try {
        await (this.isStreaming ? this.stream(signal) : this.poll(signal));
        pauseMs = 250;
      } catch (failure) {
        if (signal.aborted) {
          return;
        }
        if (failure instanceof Refusal && failure.code === historyCleared) {
          this.lose(failure);
          continue;
        }
        if (failure instanceof Refusal && failure.status < 500) {
          this.onstate(failure);
          return;
        }
        this.onstate('waiting');
        await new Promise((resolve) => setTimeout(resolve, pauseMs));
        pauseMs = Math.min(2000, pauseMs * 2);
      }
    }
  }

  async poll(signal) {
    const text = await (await this.connect('', signal)).text();
    if (!text) {
      throw new NoAnswer(false); // The member stops.
    }
    this.take(JSON.parse(text));
  }

  /** A member that only lags catches up for a read through the quorum. */
  async connect(more, signal) {
    const response = await open('GET', this.target(`wait=true&recursive=true&waitIndex=${this.index + 1}${more}`), { signal, waitsForEver: true });
    if (Number(response.headers.get('X-Etcd-Index')) < this.index
      && await request('GET', this.target('quorum=true'), { signal }).catch((failure) => (failure.code === 100 ? failure : Promise.reject(failure))).then(({ index }) => index < this.index)) {
      this.stop();
      this.onrestore();
      signal.throwIfAborted();
    }
    this.onstate('live');
    return response;
  }

  async stream(signal) {
    const silence = new AbortController();
    let timer = setTimeout(() => silence.abort(), silenceMs);
    try {
      const response = await this.connect('&stream=true&hints=true', AbortSignal.any([signal, silence.signal]));
      const decoder = new TextDecoder();
      let rest = '';
      for (const reader = response.body.getReader(); ;) {
        const { done, value } = await reader.read();
        clearTimeout(timer);
        if (done) {
          throw new NoAnswer(false);
        }
        timer = setTimeout(() => silence.abort(), silenceMs);
        const lines = (rest + decoder.decode(value, { stream: true })).split('\n');
        rest = lines.pop();
        lines.filter(Boolean).forEach((line) => this.take(JSON.parse(line)));
      }
    } finally {
      clearTimeout(timer);
    }
  }

  target(query) {
    const path = this.path.split('/').filter(Boolean).map((name) => `/${encodeURIComponent(name)}`).join('');
    return `v2/keys${path}/?${query}`;
  }

  take(event) {
    if (event.errorCode) {
      throw new Refusal(400, event); // The last line of a stream that was too slow: the next one goes on from there.
    }
    if (event.node.modifiedIndex > this.index) {
      this.index = event.node.modifiedIndex;
      this.onevent(event);
    }
  }

  /** The events after the last one that was seen, up to the first that the cluster remembers; it may be just the next one. */
  lose({ detail, index, firstIndex }) {
    const from = this.index + 1;
    const first = firstIndex ?? Number(detail.match(/\[(\d+)\//)?.[1] ?? index + 1); // etcd tells it in its sentence alone.
    if (first > from) {
      this.index = first - 1;
      this.onlost({ from, to: this.index });
    }
  }
}
