// The command that starts a member which the cluster already knows. The user replaces the words in capitals.

/** @typedef {{ id: string, name: string, peerURLs: string[], clientURLs: string[] }} Member */

/** @param {{ isNetcd: boolean, members: Member[] }} cluster @param {string} id @param {string[]} urls its peer URLs */
export function startCommand({ isNetcd, members }, id, urls) {
  const others = members.filter((member) => member.id !== id);
  const all = [...others, { id, name: 'NAME', peerURLs: urls }].flatMap((one) => one.peerURLs.map((url) => `${one.name || one.id}=${url}`));
  const clientUrls = others.flatMap(({ clientURLs }) => clientURLs);
  const hasClientTls = (clientUrls.length > 0 ? clientUrls : urls).some(isSecure);
  const clientUrl = `${hasClientTls ? 'https' : 'http'}://ADDRESS:2379`;
  return [
    `${isNetcd ? 'netcd' : 'etcd'} --name NAME --initial-cluster-state existing`,
    `--initial-cluster ${all.join(',')}`,
    `--listen-peer-urls ${[...new Set(urls.map(toListenUrl))].join(',')} --initial-advertise-peer-urls ${urls.join(',')}`,
    `--listen-client-urls ${clientUrl} --advertise-client-urls ${clientUrl}`,
    all.some(isSecure) && '--peer-cert-file PEER_CERT --peer-key-file PEER_KEY --peer-trusted-ca-file PEER_CA --peer-client-cert-auth',
    hasClientTls && '--cert-file SERVER_CERT --key-file SERVER_KEY --trusted-ca-file CLIENT_CA --client-cert-auth',
  ].filter(Boolean).join(' \\\n  ');
}

const isSecure = (/** @type {string} */ url) => /(https|unixs):/.test(url);

/** A member listens on an address, and not on a name. @param {string} url */
const toListenUrl = (url) => url.replace(/^(https?:\/\/)(?!(?:localhost|[\d.]+):|\[)[^:]+/, (_, scheme) => `${scheme}0.0.0.0`);
