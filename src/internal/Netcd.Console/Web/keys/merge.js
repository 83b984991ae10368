// Two people changed one text: which lines differ, and what both wanted.

/** Beyond this many pairs of lines, texts are not compared line by line. */
const pairsMax = 4_000_000;

/** The lines of two texts beside each other: { one, other }, null where a text has no such line. */
export function align(one, other) {
  const [left, right] = [one.split('\n'), other.split('\n')];
  const rows = [];
  let [from, to] = [0, 0];
  for (const [place, match] of [...common(left, right), [left.length, right.length]]) {
    while (from < place || to < match) {
      rows.push({ one: from < place ? left[from++] : null, other: to < match ? right[to++] : null });
    }
    if (place < left.length) {
      rows.push({ one: left[from++], other: right[to++] });
    }
  }
  return rows;
}

/**
 * What two texts made of a third one, in one text. Where both changed the same lines, both stand there between marks.
 * @returns {{ text: string, conflicts: number }}
 */
export function merge(base, mine, theirs) {
  const [lines, own, others] = [base, mine, theirs].map((text) => text.split('\n'));
  const [toOwn, toOthers] = [new Map(common(lines, own)), new Map(common(lines, others))];
  const merged = [];
  let conflicts = 0;
  let start = [0, 0, 0];
  for (let place = 0; place <= lines.length; place++) {
    const isEnd = place === lines.length;
    if (!isEnd && !(toOwn.has(place) && toOthers.has(place))) {
      continue;
    }
    const end = isEnd ? [lines.length, own.length, others.length] : [place, toOwn.get(place), toOthers.get(place)];
    const [was, ours, other] = [lines, own, others].map((text, at) => text.slice(start[at], end[at]));
    if (same(ours, other) || same(was, other)) {
      merged.push(...ours);
    } else if (same(was, ours)) {
      merged.push(...other);
    } else {
      conflicts++;
      merged.push('<<<<<<<', ...ours, '=======', ...other, '>>>>>>>');
    }
    if (!isEnd) {
      merged.push(lines[place]);
    }
    start = end.map((at) => at + 1);
  }
  return { text: merged.join('\n'), conflicts };
}

const same = (one, other) => one.length === other.length && one.every((line, place) => line === other[place]);

/** The places of the lines that two texts share, in order: the longest such sequence. */
function common(left, right) {
  let start = 0;
  while (start < left.length && start < right.length && left[start] === right[start]) {
    start++;
  }
  let [leftEnd, rightEnd] = [left.length, right.length];
  while (leftEnd > start && rightEnd > start && left[leftEnd - 1] === right[rightEnd - 1]) {
    leftEnd--;
    rightEnd--;
  }
  const pairs = Array.from({ length: start }, (_, place) => [place, place]);
  pairs.push(...between(left, right, start, leftEnd, rightEnd));
  for (let place = 0; leftEnd + place < left.length; place++) {
    pairs.push([leftEnd + place, rightEnd + place]);
  }
  return pairs;
}

function between(left, right, start, leftEnd, rightEnd) {
  const [rows, columns] = [leftEnd - start, rightEnd - start];
  if (rows * columns === 0 || rows * columns > pairsMax) {
    return [];
  }
  const width = columns + 1;
  const lengths = new Uint32Array((rows + 1) * width); // Of the longest sequence from here to the end.
  for (let row = rows - 1; row >= 0; row--) {
    for (let column = columns - 1; column >= 0; column--) {
      lengths[row * width + column] = left[start + row] === right[start + column]
        ? lengths[(row + 1) * width + column + 1] + 1
        : Math.max(lengths[(row + 1) * width + column], lengths[row * width + column + 1]);
    }
  }
  const pairs = [];
  for (let [row, column] = [0, 0]; row < rows && column < columns;) {
    if (left[start + row] === right[start + column]) {
      pairs.push([start + row++, start + column++]);
    } else if (lengths[(row + 1) * width + column] >= lengths[row * width + column + 1]) {
      row++;
    } else {
      column++;
    }
  }
  return pairs;
}
