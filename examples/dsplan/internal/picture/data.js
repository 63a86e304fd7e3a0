// The results of the package simulate. Their durations are in nanoseconds, and the page uses seconds.
const durations = ["at", "from", "duration"];
const results = JSON.parse(document.getElementById("data").textContent, (key, value) => {
  if (value === null) return []; // Go writes empty lists as null
  return durations.includes(key) ? value / 1e9 : value;
});

// The states of a node. If several nodes share a line, it shows the last of their states in this list.
const states = {
  Idle: "no pod needed",
  Updated: "updated, available",
  Outdated: "outdated, available",
  Surging: "outdated available, updated starting",
  Starting: "updated, starting",
  Unready: "outdated, not available",
  Stopping: "stopping",
  Missing: "no pod",
  Broken: "failed",
};
const stateNames = Object.keys(states);

for (const result of results) {
  const nodes = result.nodes.filter((node) => node.spans.some((span) => span.state !== "Idle"));
  result.idle = result.nodes.length - nodes.length;
  result.nodes = nodes;
  for (const zone of result.zones) zone.nodes = nodes.filter((node) => (node.zone || "") === zone.name);
  result.zones = result.zones.filter((zone) => zone.nodes.length > 0);
}

function stateAt(node, time) {
  return node.spans.findLast((span) => span.from <= time).state;
}

// unavailable returns the number of eligible nodes without an available pod, as steps of [time, number].
function unavailable(nodes) {
  const changes = new Map([[0, 0]]);
  for (const node of nodes.filter((node) => node.eligible)) {
    let before = 0;
    for (const { from, state } of node.spans) {
      const now = ["Updated", "Outdated", "Surging", "Idle"].includes(state) ? 0 : 1; // Idle: not in the cluster
      changes.set(from, (changes.get(from) || 0) + now - before);
      before = now;
    }
  }
  let number = 0;
  return [...changes].sort((a, b) => a[0] - b[0]).map(([time, change]) => [time, number += change]);
}

function clock(seconds) {
  const s = Math.round(seconds), two = (n) => String(n).padStart(2, "0");
  if (s < 60) return s + "s";
  if (s < 3600) return Math.floor(s / 60) + "m" + two(s % 60) + "s";
  return Math.floor(s / 3600) + "h" + two(Math.floor(s / 60) % 60) + "m";
}
