// What the page knows of the tree of keys: directories that were opened, and what has changed in them since.
import { list, read } from '../api/keys.js';

/** As many characters of a value stay with its row. */
const previewMax = 120;

class Node {
  constructor(parent, name, isDirectory) {
    this.parent = parent;
    this.name = name;
    this.isDirectory = isDirectory;
    this.children = null; // Not read yet.
    this.isOpen = false;
    this.loading = null;
    this.isForbidden = false;
    this.preview = '';
    this.changedAt = 0;
  }

  get path() {
    return this.parent ? `${this.parent.parent ? this.parent.path : ''}/${this.name}` : '/';
  }

  get depth() {
    return this.parent ? this.parent.depth + 1 : 0;
  }

  /** Hidden keys are in no listing: they are here because somebody named them. */
  get isHidden() {
    return this.name.startsWith('_');
  }

  take(node) {
    this.isDirectory = Boolean(node.dir);
    this.created = node.createdIndex;
    this.modified = node.modifiedIndex;
    this.expires = node.expiration ? Date.parse(node.expiration) : 0;
    this.preview = previewOf(node.value ?? '');
    return this;
  }
}

/** A short text that does not hold on to the long one that it was cut from. */
function previewOf(value) {
  return value.length > previewMax ? JSON.parse(JSON.stringify(value.slice(0, previewMax))) : value;
}

export class Tree {
  /** @param options.onchange told when something is to be drawn; @param options.onread gets each directory and hidden key that was read, and the index of then */
  constructor({ onchange, onread }) {
    Object.assign(this, { onchange, onread });
    this.root = new Node(null, '', true);
    this.root.isOpen = true;
    this.filter = null;
    this.rows = [];
    this.reading = 0;
    this.meanwhile = []; // The events that came while some directory was being read.
  }

  /** Reads the children of a directory; whoever asks meanwhile waits for the same answer. */
  load(node) {
    node.loading ??= this.loadNow(node).finally(() => {
      node.loading = null;
      this.reading--;
      if (this.reading === 0) {
        this.meanwhile = [];
      }
      this.refresh();
    });
    this.onchange();
    return node.loading;
  }

  async loadNow(node) {
    this.reading++;
    const { node: listed, index } = await list(node.path);
    node.isForbidden = false;
    if (!listed.dir) {
      node.take(listed);
      return;
    }
    const known = new Map((node.children ?? []).filter((child) => child.children || child.isHidden).map((child) => [child.name, child]));
    const start = node.parent ? node.path.length + 1 : 1;
    const children = (listed.nodes ?? []).map((child) => {
      const name = child.key.slice(start);
      const old = known.get(name);
      known.delete(name);
      return (old ?? new Node(node, name, false)).take(child);
    });
    children.push(...[...known.values()].filter((child) => child.isHidden));
    node.children = children.sort(byName);
    this.meanwhile.filter((event) => event.node.modifiedIndex > index && isBelow(event.node.key, node)).forEach((event) => this.take(event));
    this.onread(node, index);
  }

  async open(node) {
    node.isOpen = true;
    if (!node.children || node.isForbidden) {
      await this.load(node);
    }
    this.refresh();
  }

  /** Opens a directory on the way to a key. Who may not see it may still see the key. */
  async pass(node) {
    try {
      await this.open(node);
    } catch (failure) {
      if (!failure.isLogin) {
        throw failure;
      }
      node.isForbidden = true;
      node.children ??= [];
    }
  }

  close(node) {
    node.isOpen = false;
    this.refresh();
  }

  /** Opens all directories above a key. Gives its node, or null if there is none. */
  async reveal(path) {
    let node = this.root;
    for (const name of path.split('/').filter(Boolean)) {
      if (!node.isDirectory) {
        return null;
      }
      await this.pass(node);
      node = find(node, name) ?? (name.startsWith('_') || node.isForbidden ? await this.unhide(node, name) : null);
      if (!node) {
        return null;
      }
    }
    return node;
  }

  /** The node of a path, as far as the tree was read. */
  find(path) {
    return path.split('/').filter(Boolean).reduce((node, name) => node && find(node, name), this.root);
  }

  /** Shows only what begins with a text. Gives how many keys do. */
  async search(text) {
    const wanted = text.startsWith('/') || text === '' ? text : `/${text}`;
    const slash = wanted.lastIndexOf('/');
    const start = wanted.slice(slash + 1);
    if (slash <= 0 && start === '') {
      this.filter = null;
      this.refresh();
      return null;
    }
    const directory = await this.reveal(wanted.slice(0, slash)).catch((failure) => {
      if (failure.code === 100) {
        return null;
      }
      throw failure;
    });
    if (directory?.isDirectory) {
      await this.open(directory);
      if (start.startsWith('_') && start.length > 1 && !find(directory, start)) {
        await this.unhide(directory, start);
      }
    }
    this.filter = { text, directory, start };
    this.refresh();
    return directory?.isDirectory ? this.shown(directory).length : 0;
  }

  /** Takes over one event. A listing that is still on its way may be older than it. */
  apply(event) {
    if (this.reading > 0) {
      this.meanwhile.push(event);
    }
    this.take(event);
  }

  take({ action, node, prevNode }) {
    const names = node.key.split('/').filter(Boolean);
    let place = this.root;
    for (const name of names.slice(0, -1)) {
      if (!place.children) {
        this.touch(place);
        return;
      }
      const next = find(place, name);
      if (next) {
        place = next;
      } else if (isRemoval(action)) {
        return;
      } else {
        place = insert(place, name, true);
        Object.assign(place, { created: node.createdIndex, modified: node.modifiedIndex, children: [] });
      }
    }
    if (!place.children) {
      this.touch(place);
      return;
    }
    const name = names.at(-1);
    const old = find(place, name);
    if (old?.modified > node.modifiedIndex) {
      return; // It was read after this event.
    }
    if (isRemoval(action)) {
      if (old) {
        place.children.splice(place.children.indexOf(old), 1);
      }
      this.touch(place);
      return;
    }
    const changed = old ?? insert(place, name, Boolean(node.dir));
    changed.take(node);
    if (node.dir && !prevNode?.dir) {
      changed.children = [];
    }
    this.touch(changed);
  }

  /** Marks a node as changed, and the closed directories that hide it. */
  touch(node) {
    const now = performance.now();
    node.changedAt = now;
    for (let above = node.parent; above; above = above.parent) {
      if (!above.isOpen) {
        above.changedAt = now;
      }
    }
    this.refresh();
  }

  /** Reads all open directories anew: what changed since is not known. */
  async reload() {
    const open = [];
    const collect = (node) => {
      if (node.children && node.isOpen) {
        open.push(node);
        node.children.forEach(collect);
      } else {
        node.children = null;
      }
    };
    collect(this.root);
    for (const node of open.length > 0 ? open : [this.root]) {
      await this.load(node).catch((failure) => {
        if (!failure.isLogin && failure.code !== 100) {
          throw failure;
        }
        node.children = node.isForbidden ? node.children : []; // It is gone, or may no longer be read.
        node.isForbidden = failure.isLogin;
      });
    }
  }

  /** The rows are made again before they are drawn. */
  refresh() {
    this.isOutdated = true;
    this.onchange();
  }

  /** All nodes that have a row, from top to bottom. */
  get visible() {
    if (this.isOutdated) {
      this.isOutdated = false;
      this.rows = [];
      this.collect(this.root);
    }
    return this.rows;
  }

  collect(directory) {
    for (const child of this.shown(directory)) {
      this.rows.push(child);
      if (child.isOpen && child.children) {
        this.collect(child);
      }
    }
  }

  /** The children that the search leaves. */
  shown(directory) {
    const children = directory.children ?? [];
    if (!this.filter) {
      return children;
    }
    const { directory: wanted, start } = this.filter;
    if (wanted === directory) {
      return start === '' ? children : children.filter((child) => child.name.toLowerCase().startsWith(start.toLowerCase()));
    }
    for (let node = wanted; node?.parent; node = node.parent) {
      if (node.parent === directory) {
        return [node];
      }
    }
    return wanted ? children : [];
  }

  async unhide(directory, name) {
    const path = `${directory.parent ? directory.path : ''}/${name}`;
    try {
      const { node, index } = await read(path);
      const found = (find(directory, name) ?? insert(directory, name, Boolean(node.dir))).take(node);
      if (found.isHidden) {
        this.onread(found, index);
      }
      return found;
    } catch (failure) {
      if (failure.code === 100) {
        return null;
      }
      if (failure.isLogin) {
        return insert(directory, name, true); // There may be keys below it that this user may see.
      }
      throw failure;
    }
  }
}

export const isRemoval = (action) => ['delete', 'expire', 'compareAndDelete'].includes(action);

const isBelow = (key, directory) => !directory.parent || key.startsWith(`${directory.path}/`);

const byName = (one, other) => (one.name < other.name ? -1 : one.name > other.name ? 1 : 0);

/** Where a name is among children, or would be. */
export function placeOf(children, name) {
  let [low, high] = [0, children.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (children[middle].name < name) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

function find(directory, name) {
  const child = directory.children?.[placeOf(directory.children, name)];
  return child?.name === name ? child : null;
}

function insert(directory, name, isDirectory) {
  const child = new Node(directory, name, isDirectory);
  directory.children.splice(placeOf(directory.children, name), 0, child);
  return child;
}
