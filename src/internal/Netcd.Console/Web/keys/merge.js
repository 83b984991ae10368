// Two people changed one text: which lines differ, and what both wanted.

/** If more of the lines that both texts have are moved or repeated, the texts are not compared line by line. */
const editsMax = 4000;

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
 * @returns {{ text: string, conflicts: number, marks: string[] }} the marks are lines that none of the texts has
 */
export function merge(base, mine, theirs) {
  const [lines, own, others] = [base, mine, theirs].map((text) => text.split('\n'));
  const [toOwn, toOthers] = [new Map(common(lines, own)), new Map(common(lines, others))];
  const taken = new Set([...lines, ...own, ...others]);
  let marks = ['<<<<<<<', '=======', '>>>>>>>'];
  while (marks.some((mark) => taken.has(mark))) {
    marks = marks.map((mark) => mark + mark[0]);
  }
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
      merged.push(ours);
    } else if (same(was, ours)) {
      merged.push(other);
    } else {
      conflicts++;
      merged.push(marks[0], ours, marks[1], other, marks[2]);
    }
    if (!isEnd) {
      merged.push(lines[place]);
    }
    start = end.map((at) => at + 1);
  }
  return { text: merged.flat().join('\n'), conflicts, marks };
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
  const places = (from, end) => Array.from({ length: end - from }, (_, offset) => from + offset);
  const shared = (lines, end, others) => places(start, end).filter((place) => others.has(lines[place]));
  const [ones, others] = [shared(left, leftEnd, new Set(right)), shared(right, rightEnd, new Set(left))];
  return [
    ...places(0, start).map((place) => [place, place]),
    ...match(ones.map((place) => left[place]), others.map((place) => right[place])).map(([one, other]) => [ones[one], others[other]]),
    ...places(leftEnd, left.length).map((place) => [place, place - leftEnd + rightEnd]),
  ];
}

/** Myers' algorithm. `rounds[edits][inserts]` is how far into `left` a path gets with that many edits, of which some insert a line. */
function match(left, right) {
  const rounds = [];
  const isInsert = (edits, inserts) => inserts === edits || (inserts > 0 && rounds[edits - 1][inserts - 1] > rounds[edits - 1][inserts]);
  const startOf = (edits, inserts) =>
    (edits === 0 ? 0 : isInsert(edits, inserts) ? rounds[edits - 1][inserts - 1] : rounds[edits - 1][inserts] + 1);
  for (let edits = 0; edits <= editsMax; edits++) {
    rounds.push(new Uint32Array(edits + 1));
    for (let inserts = 0; inserts <= edits; inserts++) {
      const shift = 2 * inserts - edits;
      let place = startOf(edits, inserts);
      while (place < left.length && left[place] === right[place + shift]) {
        place++;
      }
      rounds[edits][inserts] = place;
      if (place >= left.length && place + shift >= right.length) {
        return walkBack(edits, inserts);
      }
    }
  }
  return [];

  function walkBack(edits, inserts) {
    const pairs = [];
    for (; edits >= 0; inserts -= isInsert(edits, inserts) ? 1 : 0, edits--) {
      for (let place = rounds[edits][inserts] - 1; place >= startOf(edits, inserts); place--) {
        pairs.push([place, place + 2 * inserts - edits]);
      }
    }
    return pairs.reverse();
  }
}
