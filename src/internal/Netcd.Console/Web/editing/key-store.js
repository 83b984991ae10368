// What the flows of this folder need from an API. `v2-store.js` and `v3-store.js` provide it.

/** @import { Bytes } from '../api/bytes.js' */
/** @import { Survey } from '../parts/destroy-dialog.js' */

/** @typedef {{ key: Bytes, value: Bytes, modRevision: number, ttl?: number }} Version Only v2 has `ttl`, which is 0 for none. */

/** @typedef {{ key: Bytes, isFolder: boolean, revision?: number }} Source The key of a folder is empty, or ends in `/`. */

/**
 * @typedef {object} Entry
 * @property {Bytes} path below its folder
 * @property {Bytes} value
 * @property {number} ttl in seconds; 0 for none
 * @property {number} [expires] of a v2 key that is read from the cluster, in Unix ms. It counts instead of `ttl`.
 * @property {boolean} [hasLostLease] whether it is from an old revision, and its lease is gone
 * @property {string | null} [lease] of a v3 key that is read from the cluster
 * @property {string} [leaseName] in a file, the same for the keys that share a lease
 * @property {number} [modRevision] of a key that is read from the cluster
 * @property {boolean} [isDirectory]
 * @property {boolean} [isLossy] whether the v2 API has hidden some of its bytes
 */

/**
 * @typedef {object} Step
 * @property {'create' | 'change' | 'same' | 'permanent' | 'blocked' | 'lost' | 'delete'} kind
 * @property {Entry} entry
 * @property {Bytes} target
 * @property {number} modRevision of the target; 0 if it does not exist
 * @property {boolean} [endsExpiry] whether it makes a key permanent that would expire
 * @property {{ key: Bytes, modRevision: number }} [source] the key that it deletes
 */

/** @typedef {{ onprogress: (done: number, all: number) => void, signal: AbortSignal }} Progress */

/**
 * @typedef {object} KeyStore
 * @property {'v2' | 'v3'} api also begins the names of its own texts. Only v2 has directories, and a TTL for each key.
 * @property {unknown} [limits] a hint on which keys it reaches
 * @property {(typed: Bytes) => Bytes} clean returns the key that the API makes of it
 * @property {(source: Source) => void} show
 * @property {(key: Bytes, entry: Entry) => Promise<void>} create
 * @property {(key: Bytes, value: Bytes, base: Version | null, ttl: number | null) => Promise<{ succeeded: boolean, current: any }>} save
 *   writes unless another client has changed `base`. A `ttl` of null keeps the expiry.
 * @property {(key: Bytes) => Promise<unknown>} deleteKey whatever its value has become, but never a directory
 * @property {(folder: Bytes) => Promise<Survey>} surveyFolder
 * @property {(source: Source, needsTtls?: boolean) => Promise<Entry[]>} read
 * @property {(entries: Entry[], target: Bytes) => Promise<Step[]>} plan compares with the keys that exist, and deletes none
 * @property {(steps: Step[], progress: Progress) => Promise<void>} write stops at a key that has changed, which the error's `key` names
 * @property {(step: Step) => boolean} mayRenameTo
 * @property {(source: Source, steps: Step[], signal: AbortSignal) => Promise<void>} finishRename
 */

/** @param {Bytes} key */
export const parentOf = (key) => key.replace(/[^/]*\/?$/, '');

/** As in netcdctl, `/app` means the folder `/app/`. @param {Bytes} prefix */
export const asFolder = (prefix) => (prefix === '' || prefix.endsWith('/') ? prefix : `${prefix}/`);
