// Reloads the page if it has not started. A browser aborts its requests when the network changes, and never fetches a failed module again.
// This file imports nothing, not even translations, so that it runs when other modules fail.
const reloadsMax = 2;

window.addEventListener('load', () => {
  const hasStarted = document.querySelector('main') !== null;
  const reloads = Number(history.state?.reloads ?? 0);
  const shouldReload = !hasStarted && reloads < reloadsMax;
  history.replaceState(shouldReload ? { reloads: reloads + 1 } : null, '');
  if (shouldReload) {
    location.reload();
  } else if (!hasStarted) {
    document.body.textContent = "The console's scripts did not load. The browser's developer tools show which one. "
      + 'Check the connection to the member, and reload.';
  }
});
