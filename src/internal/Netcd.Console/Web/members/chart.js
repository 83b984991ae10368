// One figure over the last hour: its line, what it is now and the highest it was.
import { fill, h } from '../parts/element.js';
import { shortTime, t, time } from '../parts/words.js';

const [width, height] = [300, 72];
const [shortestMs, hourMs] = [300_000, 3_600_000];

/** Points that are further apart have no line between them: nothing was measured there. */
const shortestGapMs = 60_000;

/** As many points are drawn: more would not be seen. */
const pointsMax = 180;

/** @param format writes a value with its unit */
export class Chart {
  constructor(title, format) {
    Object.assign(this, { title, format });
    this.now = h('strong', null, '–');
    this.highest = h('small');
    this.drawing = h('svg', { viewBox: `0 0 ${width} ${height}`, preserveAspectRatio: 'none', role: 'img', 'aria-label': title });
    this.valueAxis = h('div', { class: 'value-axis', 'aria-hidden': 'true' });
    this.timeAxis = h('div', { class: 'time-axis', 'aria-hidden': 'true' });
    this.element = h('figure', { class: 'chart', onpointermove: (event) => this.point(event), onpointerleave: () => this.rest() },
      h('figcaption', null, title, this.now), h('div', { class: 'plot' }, this.valueAxis, this.drawing, this.timeAxis), this.highest);
  }

  /** @param points [time in ms, value], oldest first; a gap has the value null */
  draw(points) {
    const end = Date.now();
    this.points = points.filter(([at, value]) => at > end - hourMs && value !== null);
    this.spanMs = Math.max(shortestMs, end - (this.points[0]?.[0] ?? end)); // A young server has no hour to show yet.
    this.top = Math.max(...this.points.map(([, value]) => value), 0);
    this.axisTop = roundUp(this.top);
    fill(this.valueAxis, [1, 0.5, 0].map((share) => h('span', null, this.format(share * this.axisTop))));
    fill(this.timeAxis, [1, 0.5, 0].map((share) => h('span', null, shortTime(end - share * this.spanMs))));
    fill(this.drawing,
      [0, height / 2, height].map((y) => h('line', { x1: 0, x2: width, y1: y, y2: y, class: 'axis' })),
      h('path', { d: this.path(end), class: 'line', 'vector-effect': 'non-scaling-stroke' }));
    this.rest();
  }

  /** A line through the points; of many that lie close together, through the highest. */
  path(end) {
    const x = (at) => ((at - end + this.spanMs) / this.spanMs) * width;
    const y = (value) => height - (value / this.axisTop) * height;
    const step = Math.max(1, Math.ceil(this.points.length / pointsMax));
    const gapMs = Math.max(shortestGapMs, (this.spanMs / pointsMax) * 2);
    const path = [];
    for (let [place, before] = [0, -Infinity]; place < this.points.length; place += step) {
      const part = this.points.slice(place, place + step);
      const [at] = part.at(-1);
      const highest = Math.max(...part.map(([, value]) => value));
      path.push(at - before > gapMs ? 'M' : 'L', x(at).toFixed(1), ' ', y(highest).toFixed(1), 'h0.1'); // So that a single point is seen.
      before = at;
    }
    return path.join('');
  }

  rest() {
    const last = this.points?.at(-1);
    this.now.textContent = last ? this.format(last[1]) : '–';
    this.highest.textContent = last ? t('highest', { value: this.format(this.top), time: time(this.points[0][0]) }) : t('noFigures');
    this.drawing.setAttribute('aria-label', `${this.title}: ${this.now.textContent}. ${this.highest.textContent}`);
  }

  /** Under the pointer: the value of that time. */
  point(event) {
    const { left, width: seen } = this.drawing.getBoundingClientRect();
    const at = Date.now() - this.spanMs + ((event.clientX - left) / seen) * this.spanMs;
    const nearest = this.points?.reduce((best, point) => (Math.abs(point[0] - at) < Math.abs(best[0] - at) ? point : best), this.points[0]);
    if (nearest) {
      this.now.textContent = this.format(nearest[1]);
      this.highest.textContent = time(nearest[0]);
    }
  }
}

/** Returns the top of a value axis: a round number that halves to a round number. */
function roundUp(value) {
  const magnitude = 10 ** Math.floor(Math.log10(Math.max(value, 2)));
  return [2, 4, 6, 8, 10].map((step) => step * magnitude).find((top) => top >= value);
}

/** How fast a count grows: between each two samples; null where the server started anew. */
export const rates = (samples, place) => samples.slice(1).map((sample, index) => {
  const before = samples[index];
  return [sample[0] * 1000, sample[place] < before[place] ? null : (sample[place] - before[place]) / (sample[0] - before[0])];
});

/** How long one of them took on average, in ms: null where there was none. */
export const averages = (samples, sum, count) => samples.slice(1).map((sample, index) => {
  const before = samples[index];
  const amount = sample[count] - before[count];
  return [sample[0] * 1000, amount > 0 ? ((sample[sum] - before[sum]) / amount) * 1000 : null];
});
