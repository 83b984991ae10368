// A key with all that is below it: as entries, as a file that netcdctl reads too, and as the writes that make one.
import { checkPath, readIfThere, remove, write } from '../api/keys.js';
import { t } from '../parts/words.js';

/** Writes that are under way at a time: a browser has six connections to a server, and one brings the changes. */
const writersMax = 5;

/**
 * All keys below a node, with their paths from there; its directories only where they are empty or have a time to live.
 * @returns {{ path: string, value?: string, dir?: boolean, ttl?: number }[]}
 */
export function entriesOf(top) {
  const start = (top.key ?? '').length;
  const entries = [];
  const open = [top];
  while (open.length > 0) {
    const node = open.pop();
    const ttl = node.expiration ? Math.max(1, node.ttl) : undefined; // One that is due does not become permanent.
    if (!node.dir || !node.nodes?.length || ttl) {
      entries.push({
        path: (node.key ?? '').slice(start).replace(/^\//, ''), ...(node.dir ? { dir: true } : { value: node.value ?? '' }), ...(ttl && { ttl }),
      });
    }
    open.push(...(node.nodes ?? []));
  }
  return entries.filter((entry) => entry.path || !entry.dir).sort((one, other) => (one.path < other.path ? -1 : 1));
}

const contentOf = ({ value, dir, ttl }) => (dir || ttl ? { ...(dir ? { dir } : { value }), ...(ttl && { ttl }) } : value);

/** The file that `netcdctl export` writes. */
export const toFile = (entries, isYaml) => formatFile(entries.map((entry) => [entry.path, contentOf(entry)]), isYaml);

/** Writes pairs of a name and its content. */
export async function formatFile(pairs, isYaml) {
  if (isYaml) {
    const yaml = await import('../vendor/js-yaml.mjs');
    return yaml.dump(Object.fromEntries(pairs), { lineWidth: -1 });
  }
  const lines = pairs.map(([name, content]) => `  ${JSON.stringify(name)}: ${JSON.stringify(content)}`);
  return `{\n${lines.join(',\n')}\n}\n`;
}

/** Decodes a file without loss: UTF-8, or UTF-16 with a byte order mark. Refuses any other encoding. */
export function decodeFile(bytes) {
  const encoding = { 0xfffe: 'UTF-16LE', 0xfeff: 'UTF-16BE' }[(bytes[0] << 8) | bytes[1]];
  let text = null;
  try {
    text = new TextDecoder(encoding ?? 'UTF-8', { fatal: true }).decode(bytes);
  } catch {
    // Refused below.
  }
  if (text === null || text.includes('\0')) {
    throw new Error(t('fileNotUtf8'));
  }
  return text;
}
