// Many tabs, few connections: a browser has six to a server, and each tab that follows the changes holds one for as long.

/** As many tabs in the background may go on, the last that were looked at. */
const followersMax = 2;

/** @param onturn told with true or false whether this tab may hold a connection; it begins with one */
export function takeTurns(onturn) {
  const channel = new BroadcastChannel('netcd');
  const id = crypto.getRandomValues(new Uint32Array(2)).join();
  const later = new Set(); // Tabs that were looked at since this one was.
  const decide = () => onturn(!document.hidden || later.size < followersMax);
  const announce = () => {
    later.clear();
    channel.postMessage({ id });
  };
  channel.addEventListener('message', ({ data }) => {
    later[data.isGone ? 'delete' : 'add'](data.id);
    decide();
  });
  document.addEventListener('visibilitychange', () => {
    if (!document.hidden) {
      announce();
    }
    decide();
  });
  window.addEventListener('pagehide', () => channel.postMessage({ id, isGone: true }));
  announce();
}
