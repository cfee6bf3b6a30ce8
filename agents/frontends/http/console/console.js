// SPDX-License-Identifier: GPL-2.0-or-later
// Refreshes the page that xosd renders, draws the graphs, and uses the HTTP API for topics,
// claims and selections. Text from the grid enters the document only through textContent.
'use strict';

const REFRESH_MS = 2000;
const HISTORY_MS = 5 * 60 * 1000;
const LISTS_MS = 5000;
// Each costs a request for its backlog.
const TOPICS_MAX = 50;
const ROWS_MAX = 200;
const TIMEOUT_MS = 15000;
const KINDS = ['reads', 'commits'];
const CHART = { width: 520, height: 150, left: 52, top: 8, bottom: 20 };

const byId = id => document.getElementById(id);
const numbers = text => text.split(',').map(Number);
const boundsMs = numbers(document.body.dataset.bounds).map(us => us / 1000);
const points = [];
let previous = new Map();

function element(tag, text) {
	const e = document.createElement(tag);

	e.textContent = text;
	return e;
}

function svgElement(tag, attributes, text = '') {
	const e = document.createElementNS('http://www.w3.org/2000/svg', tag);

	for (const [name, value] of Object.entries(attributes))
		e.setAttribute(name, value);
	e.textContent = text;
	return e;
}

function table(heads, rows) {
	const t = document.createElement('table');
	const body = t.createTBody();

	t.createTHead().insertRow().append(...heads.map(head => element('th', head)));
	for (const row of rows)
		body.insertRow().append(...row.map(cell => element('td', cell)));
	return t;
}

// Interpolates within the bucket, as histogram_quantile() of Prometheus does.
function percentile(buckets, fraction) {
	let rank = fraction * buckets.reduce((a, b) => a + b, 0);

	if (!rank)
		return null;
	for (const [i, bound] of boundsMs.entries()) {
		const lower = i ? boundsMs[i - 1] : 0;

		if (rank <= buckets[i])
			return lower + (bound - lower) * rank / buckets[i];
		rank -= buckets[i];
	}
	return boundsMs.at(-1);
}

// Add a point from the histograms of all nodes. Counts wrap at 2^32, and a restart resets them.
function sample() {
	const nodes = [...document.querySelectorAll('[data-node]')].map(cell => cell.dataset);
	const point = { time: Date.now() };

	for (const kind of KINDS) {
		const rates = new Array(boundsMs.length + 1).fill(0);

		for (const now of nodes) {
			const before = previous.get(now.node);
			const seconds = before ? (now.uptime - before.uptime) / 1000 : 0;

			if (seconds <= 0)
				continue;
			const old = numbers(before[kind]);

			numbers(now[kind]).forEach((n, i) => rates[i] += ((n - old[i]) >>> 0) / seconds);
		}
		point[kind] = { rate: rates.reduce((a, b) => a + b, 0), p99: percentile(rates, 0.99) };
	}
	if (previous.size)
		points.push(point);
	previous = new Map(nodes.map(node => [node.node, { ...node }]));
	while (points.length && points[0].time < point.time - HISTORY_MS)
		points.shift();
}

const format = value => value.toLocaleString('en', { maximumSignificantDigits: 3 });

function draw(field, unit) {
	const { width, height, left, top, bottom } = CHART;
	const peak = Math.max(1, ...points.flatMap(p => KINDS.map(kind => p[kind][field] ?? 0)));
	const step = 10 ** Math.floor(Math.log10(peak));
	const max = Math.ceil(peak / step) * step;
	const end = points.at(-1).time;
	const span = Math.max(end - points[0].time, 5 * REFRESH_MS);
	const x = time => width - 2 - (end - time) / span * (width - 2 - left);
	const y = value => top + (1 - value / max) * (height - top - bottom);
	const parts = [0, max / 2, max].flatMap(v => [
		svgElement('line', { x1: left, x2: width, y1: y(v), y2: y(v) }),
		svgElement('text', { x: left - 6, y: y(v) + 4, 'text-anchor': 'end' }, format(v)),
	]);

	parts.push(svgElement('text', { x: left, y: height - 4 }, `${Math.round(span / 1000)} s ago`),
		   svgElement('text', { x: width, y: height - 4, 'text-anchor': 'end' }, 'now'));
	for (const kind of KINDS) {
		const values = points.map(p => p[kind][field]);
		const d = values.map((v, i) => v === null ? '' :
			`${(values[i - 1] ?? null) === null ? 'M' : 'L'}${x(points[i].time)} ${y(v)}h0`);
		const last = values.at(-1);

		parts.push(svgElement('path', { class: kind, d: d.join('') }));
		byId(`${field}-${kind}`).textContent = last === null ? 'idle' : format(last) + unit;
	}
	byId(field).setAttribute('viewBox', `0 0 ${width} ${height}`);
	byId(field).replaceChildren(...parts);
}

const request = (path, options) => fetch(path, { signal: AbortSignal.timeout(TIMEOUT_MS), ...options });

async function api(operation, body) {
	const response = await request(`/v1/${operation}`, {
		method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body),
	});
	const result = await response.json();

	if (!response.ok)
		throw new Error(result.detail);
	return result;
}

function note(text, style = 'dim') {
	const p = element('p', text);

	p.className = style;
	return p;
}

function scaled(value, units) {
	const [size, name] = units.findLast(([least]) => value >= least) ?? units[0];

	return `${format(value / size)} ${name}`;
}

const bytes = n => scaled(n, ['B', 'KiB', 'MiB', 'GiB', 'TiB'].map((name, i) => [1024 ** i, name]));
const duration = ms => scaled(Math.max(0, Math.round(ms / 1000)), [[1, 's'], [60, 'min'], [3600, 'h'], [86400, 'd']]);
const count = n => n.toLocaleString('en');
const nameOf = (item, field) => item[field] ?? `base64:${item[`${field}_base64`]}`;

// The messages that the slowest consumer group has not acknowledged.
async function backlog({ topic, topic_base64 }) {
	const size = group => group.waiting + group.pending;

	try {
		const groups = (await api('groups/list', { topic, topic_base64 })).groups ?? [];
		const [slowest] = groups.sort((a, b) => size(b) - size(a));

		return slowest ? `${count(size(slowest))} in ${nameOf(slowest, 'group')}` : 'no groups';
	} catch {
		return 'unknown';
	}
}

function listing(heads, rows, total, what) {
	if (!total)
		return [note(`There are no ${what}.`)];
	if (total === rows.length)
		return [table(heads, rows)];
	return [table(heads, rows), note(`${rows.length} of ${count(total)} ${what} are shown.`)];
}

async function topicList() {
	const topics = (await api('topics/list', {})).topics ?? [];
	const messages = t => t.next - t.first;
	const rows = [];

	for (const t of topics.sort((a, b) => messages(b) - messages(a)).slice(0, TOPICS_MAX))
		rows.push([nameOf(t, 'topic'), count(messages(t)), bytes(t.bytes), await backlog(t),
			   t.time ? `${duration(Date.now() - t.time / 1000)} ago` : '']);
	return listing(['Topic', 'Messages', 'Size', 'Backlog', 'Last published'], rows, topics.length, 'topics');
}

async function claimList() {
	const { claims = [], outcome } = await api('claims/list', { partial: true });
	const amounts = c => Object.entries(c.parts ?? {}).map(part => part.join(' ')).join(', ');
	const rows = claims.map(c => [
		nameOf(c, 'job'), c.owner ?? '', c.machine, amounts(c) || 'whole machine', duration(c.left_ms),
	]).sort().slice(0, ROWS_MAX);
	const parts = listing(['Job', 'User', 'Machine', 'Reserved', 'Ends in'], rows, claims.length, 'claims');

	return outcome === 'partial' ? [...parts, note('Some machines did not respond.', 'warn')] : parts;
}

async function refreshList(id, what, list) {
	try {
		if (!document.hidden)
			byId(id).replaceChildren(...await list());
	} catch (error) {
		byId(id).replaceChildren(note(`${what} cannot be listed: ${error.message}`));
	}
	setTimeout(refreshList, LISTS_MS, id, what, list);
}

function selection(result) {
	const shown = m => Object.entries(m.shown ?? {});
	const machines = (result.machines ?? []).slice(0, ROWS_MAX);
	const parts = [note(`${result.found} found; the result is ${result.outcome}.`)];

	if (result.warnings)
		parts.push(note(result.warnings, 'warn'));
	if (machines.length)
		parts.push(table(['Machine', 'Address', ...shown(machines[0]).map(([name]) => name)],
				 machines.map(m => [m.machine, m.addr, ...shown(m).map(([, v]) => v)])));
	if (result.conditions?.length)
		parts.push(table(['Condition', 'Machines removed'],
				 result.conditions.map(c => [c.text, c.removed])));
	return parts;
}

async function runQuery(event) {
	event.preventDefault();
	byId('machines').replaceChildren(note('Running...'));
	try {
		byId('machines')
			.replaceChildren(...selection(await api(
				'select', { query: byId('query').value, partial: true })));
	} catch (error) {
		byId('machines').replaceChildren(note(error.message, 'bad'));
	}
}

// Change only what differs, so that scroll positions, the focus and a click in progress survive.
function update(shown, fresh) {
	if (shown.isEqualNode(fresh))
		return;
	if (shown.childNodes.length !== fresh.childNodes.length || !shown.cloneNode().isEqualNode(fresh.cloneNode()))
		shown.replaceWith(fresh);
	else
		[...fresh.childNodes].forEach((child, i) => update(shown.childNodes[i], child));
}

async function refreshPage() {
	const response = await request(location.pathname);

	// The page of a deleted object says so itself.
	if (!response.ok && response.status !== 404)
		throw new Error((await response.text()).trim());
	const page = new DOMParser().parseFromString(await response.text(), 'text/html');

	document.title = page.title;
	for (const part of page.querySelectorAll('.live')) {
		const shown = byId(part.id);

		// Replacing a part would drop the user's selection in it.
		if (getSelection().isCollapsed || !getSelection().containsNode(shown, true))
			update(shown, part);
	}
}

async function refresh() {
	try {
		if (!document.hidden) {
			await refreshPage();
			sample();
			if (points.length) {
				draw('rate', '/s');
				draw('p99', ' ms');
			}
			byId('stale').hidden = true;
		}
	} catch (error) {
		byId('stale').textContent =
			`This node does not respond (${error.message}). The page below is out of date.`;
		byId('stale').hidden = false;
	}
	setTimeout(refresh, REFRESH_MS);
}

for (const part of document.querySelectorAll('.scripted'))
	part.hidden = false;
if (byId('select')) {
	byId('select').addEventListener('submit', runQuery);
	sample();
	refreshList('topic-list', 'Topics', topicList);
	refreshList('claim-list', 'Claims', claimList);
}
setTimeout(refresh, REFRESH_MS / 2);
