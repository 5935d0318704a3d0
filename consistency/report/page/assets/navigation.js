// The browser's history. Each entry has the view in its URL, and the scroll position in its state. The browser cannot
// restore that position itself, because the page gets its height only when it has been drawn.

let pendingSave = 0;

/** Writes the view into the current entry of the browser's history, or into a new one. */
function saveView(isNewEntry = false) {
  clearTimeout(pendingSave);
  try {
    history[isNewEntry ? "pushState" : "replaceState"]({ scrollY }, "", toFragment());
  } catch {
    // Browsers refuse this in a sandboxed frame, or when it comes too often.
  }
}

/** Saves the view when a gesture pauses, since browsers limit how often that may happen. */
function saveViewSoon() {
  clearTimeout(pendingSave);
  pendingSave = setTimeout(saveView, 100);
}

/** Changes the view, shows it, and keeps it in the URL. @param {() => unknown} action */
function change(action) {
  action();
  drawView();
  saveView();
}

/** Like change, but Back returns to the present view. @param {() => unknown} action */
function visit(action) {
  saveView();
  action();
  drawView();
  saveView(true);
}

/** Shows what the current entry of the browser's history has. */
function restoreView() {
  clearTimeout(pendingSave);
  fromFragment(location.hash);
  drawView();
  if (history.state) scrollTo(0, history.state.scrollY);
}

function connectHistory() {
  history.scrollRestoration = "manual";
  onpopstate = restoreView;
  onscroll = saveViewSoon;
}
