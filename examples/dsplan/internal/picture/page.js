// The page has a section for each DaemonSet, with a summary, a chart of all nodes, and the nodes of each zone.
const tip = document.getElementById("tip");
const redraws = []; // functions that draw a canvas

function add(parent, tag, properties, ...children) {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  parent.append(element);
  return element;
}

function addCanvas(parent, className, label, draw) {
  const canvas = add(parent, "canvas", { className, role: "img", ariaLabel: label });
  redraws.push(() => draw(canvas));
  return canvas;
}

// addEvents lists the events of a node.
function addEvents(parent, result, node) {
  add(parent, "b", {}, node.name + (node.slow ? " (slow)" : ""));
  const list = add(parent, "ol", {});
  const addLine = (time, text) => add(add(list, "li", {}), "time", {}, clock(time)).after(text);
  addLine(0, "at the start: " + states[node.spans[0].state]);
  for (const event of node.story || []) {
    addLine(event.at, event.pod + " " + event.what.replace("Not", "not ").toLowerCase() + (event.reason ? " (" + event.reason + ")" : ""));
  }
  addLine(result.duration, "at the end: " + states[node.spans[node.spans.length - 1].state]);
}

function showTip(result, { node, time, sharing }, x, y) {
  tip.replaceChildren();
  add(tip, "div", {}, "after " + clock(time) + ": " + states[stateAt(node, time)] +
    (sharing > 1 ? ", the worst of " + sharing + " nodes on this line" : ""));
  addEvents(tip, result, node);
  tip.hidden = false;
  const box = tip.getBoundingClientRect();
  tip.style.left = Math.max(4, x + 16 + box.width > innerWidth ? x - box.width - 12 : x + 16) + "px";
  tip.style.top = Math.max(4, Math.min(y + 14, innerHeight - box.height - 6)) + "px";
}

function addZone(parent, result, zone) {
  const card = add(parent, "div", {}), name = zone.name || "no zone";
  const worst = zone.worst.unavailable + " of " + (zone.worst.desired || zone.desired) + " nodes unavailable";
  add(card, "h3", {}, name);
  add(card, "p", {}, "at worst " + worst + " at " + clock(zone.worst.at));
  addCanvas(card, "", "at worst " + worst, (canvas) => drawChart(canvas, result, zone.nodes, { height: 90, left: layout(zone).left }));
  const grid = addCanvas(card, "grid", "states of the nodes in " + name, (canvas) => drawGrid(canvas, result, zone));
  grid.addEventListener("mousemove", (event) => {
    const hit = nodeAt(grid, result, zone, event.offsetX, event.offsetY);
    if (hit) showTip(result, hit, event.clientX, event.clientY); else tip.hidden = true;
  });
  grid.addEventListener("mouseleave", () => { tip.hidden = true; });
}

// addSearch shows the events of a node by its name, because the grid of a large zone does not show every node.
function addSearch(section, result) {
  const input = add(add(section, "label", {}, "Node: "), "input", { autocomplete: "off" });
  const events = add(section, "div", { className: "events", role: "status" });
  input.addEventListener("input", () => {
    events.replaceChildren();
    const text = input.value.trim();
    const node = text && (result.nodes.find((n) => n.name === text) || result.nodes.find((n) => n.name.startsWith(text)));
    if (node) addEvents(events, result, node);
  });
}

for (const result of results) {
  const section = add(document.getElementById("page"), "section", {});
  const { maxUnavailable, maxSurge } = result.audit.budget;
  add(section, "h1", {}, result.for.namespace + "/" + result.for.name);
  add(section, "pre", {}, result.summary);
  add(section, "h2", {}, "Unavailable nodes");
  add(section, "p", {}, "The dashed line is the budget: maxUnavailable " + maxUnavailable + ", maxSurge " + maxSurge + ".");
  addCanvas(section, "", "at worst " + result.worst.unavailable + " of " + (result.worst.desired || result.desired) + " nodes unavailable",
    (canvas) => drawChart(canvas, result, result.nodes, { height: 180, left: 44, budget: maxUnavailable }));
  add(section, "h2", {}, "Nodes by zone");
  add(section, "p", {}, "Point at a node to see its events." + (result.idle ? " Not shown: " + result.idle + " nodes that need no pod." : ""));
  const legend = add(section, "div", { className: "legend" });
  for (const state of stateNames) {
    if (!result.nodes.some((node) => node.spans.some((span) => span.state === state))) continue;
    add(add(legend, "span", {}), "i", {}).after(states[state]);
    legend.lastChild.firstChild.style.background = "var(--" + state + ")";
  }
  const zones = add(section, "div", { className: "zones" });
  for (const zone of result.zones) addZone(zones, result, zone);
  addSearch(section, result);
}

function redraw() { for (const draw of redraws) draw(); }
redraw();
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", redraw);
addEventListener("resize", redraw);
