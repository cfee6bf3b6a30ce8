// SPDX-License-Identifier: GPL-2.0-or-later
// Refreshes the page that xosd renders, draws the graphs, and uses the HTTP API for topics,
// claims and selections. Text from the grid enters the document only through textContent.
'use strict';

const REFRESH_MS = 2000;
const HISTORY_MS = 5 * 60 * 1000;
const LISTS_MS = 5000;
// The page counts as out of date after this time without a refresh.
const STALE_MS = 10000;
// Topics that are listed if fewer than these have a backlog.
const TOPICS_SHOWN = 50;
// Requests for backlogs in flight.
const BACKLOG_REQUESTS = 4;
const ROWS_MAX = 200;
const TIMEOUT_MS = 15000;
const KINDS = ['reads', 'commits'];
const CHART = { width: 520, height: 150, left: 52, top: 8, bottom: 20 };

const byId = id => document.getElementById(id);
const numbers = text => text.split(',').map(Number);
const boundsMs = numbers(document.body.dataset.bounds).map(us => us / 1000);
const points = [];
let previous = new Map();
let refreshedAt = Date.now();
let failure = '';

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
	for (const row of rows) {
		const cells = body.insertRow();

		for (const cell of row)
			cells.insertCell().append(element('span', cell));
	}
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
// The API has the value of a size as text, such as 1073741824B.
const quantity = text => /^\d+B$/.test(text) ? bytes(parseInt(text, 10)) : text;
const count = n => n.toLocaleString('en');
const nameOf = (item, field) => item[field] ?? `base64:${item[`${field}_base64`]}`;

// The messages that the slowest consumer group or subscriber has not acknowledged.
async function backlog({ topic, topic_base64 }) {
	try {
		const { groups } = await api('groups/list', { topic, topic_base64 });
		const { subscribers } = await api('subscribers/list', { topic, topic_base64 });
		const [slowest] = [
			...groups.map(
				g => ({ size: g.waiting + g.pending, name: nameOf(g, 'group') })),
			...subscribers.map(s => ({ size: s.waiting, name: nameOf(s, 'name') })),
		].sort((a, b) => b.size - a.size);

		if (!slowest)
			return { size: 0, text: 'no readers' };
		return { size: slowest.size, text: `${count(slowest.size)} in ${slowest.name}` };
	} catch {
		// It may have a backlog, so it is listed after those that are known to have one.
		return { size: 0.5, text: 'unknown' };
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
	const { topics } = await api('topics/list', {});
	const messages = t => t.next - t.first;
	const unchecked = topics.values();

	await Promise.all(Array.from({ length: BACKLOG_REQUESTS }, async () => {
		for (const t of unchecked)
			t.backlog = await backlog(t);
	}));
	const rows =
		topics.sort((a, b) => b.backlog.size - a.backlog.size || messages(b) - messages(a))
			.filter((t, i) => t.backlog.size || i < TOPICS_SHOWN)
			.map(t => [nameOf(t, 'topic'), t.backlog.text, count(messages(t)),
				   bytes(t.bytes),
				   t.time ? `${duration(Date.now() - t.time / 1000)} ago` : '']);

	return listing(['Topic', 'Backlog', 'Messages', 'Size', 'Last published'], rows,
		       topics.length, 'topics');
}

async function claimList() {
	const { claims = [], outcome } = await api('claims/list', { partial: true });
	const amounts = c => Object.entries(c.parts ?? {})
				     .map(([name, v]) => `${name} ${quantity(v)}`)
				     .join(', ');
	const rows = claims.map(c => [
		nameOf(c, 'job'), c.owner ?? '', c.machine, amounts(c) || 'whole machine', duration(c.left_ms),
	]).sort().slice(0, ROWS_MAX);
	const parts = listing(['Job', 'User', 'Machine', 'Reserved', 'Ends in'], rows, claims.length, 'claims');

	return outcome === 'partial' ? [...parts, note('Some machines did not respond.', 'warn')] : parts;
}

async function refreshList(id, what, list) {
	const start = performance.now();

	try {
		if (!document.hidden)
			updateChildren(byId(id), await list());
	} catch (error) {
		updateChildren(byId(id), [note(`${what} cannot be listed: ${error.message}`)]);
	}
	// Each topic costs two requests, so a long list is refreshed less often.
	setTimeout(refreshList, Math.max(LISTS_MS, performance.now() - start), id, what, list);
}

function selection(result) {
	const shown = m => Object.entries(m.shown ?? {});
	const machines = (result.machines ?? []).slice(0, ROWS_MAX);
	const parts = [note(`${result.found} found; the result is ${result.outcome}.`)];

	if (result.warnings)
		parts.push(note(result.warnings, 'warn'));
	if (machines.length)
		parts.push(table(
			['Machine', 'Address', ...shown(machines[0]).map(([name]) => name)],
			machines.map(
				m => [m.machine, m.addr, ...shown(m).map(([, v]) => quantity(v))])));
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

// A log loses text at its start and gains text at its end. The rest may be selected.
function updateText(shown, text) {
	const at = shown.data.indexOf(text.slice(0, Math.min(shown.length, 256)));

	if (at < 0 || !text.startsWith(shown.data.slice(at))) {
		shown.data = text;
		return;
	}
	shown.deleteData(0, at);
	shown.appendData(text.slice(shown.length));
}

// What a node is about: a row or a fact by its first cell, a problem by its text.
function identity(node) {
	if (node.nodeType === Node.TEXT_NODE)
		return `text ${
			node.previousElementSibling ? identity(node.previousElementSibling) : ''}`;
	if (node.id)
		return node.id;
	if (node.matches('tr, dl > div'))
		return `${node.nodeName} ${node.firstChild?.textContent}`;
	return node.matches('#problems p, li') ? `${node.nodeName} ${node.textContent}` :
						 node.nodeName;
}

// Change only what differs, so that scroll positions, the focus, a selection and a click in progress survive.
function updateChildren(parent, children) {
	const candidates = Map.groupBy(parent.childNodes, identity);
	const pairs = children.map(fresh => [candidates.get(identity(fresh))?.shift(), fresh]);

	for (const unused of [...candidates.values()].flat())
		unused.remove();
	let next = parent.firstChild;

	for (const [shown, fresh] of pairs) {
		if (shown && shown === next)
			next = next.nextSibling;
		else
			parent.insertBefore(shown ?? fresh, next);
		if (shown)
			update(shown, fresh);
	}
}

function update(shown, fresh) {
	if (shown.isEqualNode(fresh))
		return;
	if (shown.nodeType === Node.TEXT_NODE) {
		updateText(shown, fresh.data);
		return;
	}
	for (const name of shown.getAttributeNames().filter(name => !fresh.hasAttribute(name)))
		shown.removeAttribute(name);
	for (const { name, value } of fresh.attributes)
		shown.setAttribute(name, value);
	updateChildren(shown, [...fresh.childNodes]);
}

async function refreshPage() {
	const response = await request(location.pathname);

	// The page of a deleted object is HTML with status 404, and says so itself.
	if (!response.headers.get('Content-Type')?.startsWith('text/html'))
		throw new Error((await response.json()).detail);
	const page = new DOMParser().parseFromString(await response.text(), 'text/html');

	document.title = page.title;
	for (const part of page.querySelectorAll('.live'))
		update(byId(part.id), part);
}

// A request to a node that hangs fails only after TIMEOUT_MS, so the age of the page counts too.
function showAge() {
	const stale = failure || Date.now() - refreshedAt > STALE_MS;
	const text = `This page is out of date: it shows the grid at ${
			     new Date(refreshedAt).toLocaleTimeString()}. ` +
		     (failure ? `The refresh failed (${failure}).` :
				'It is waiting for this node to respond.');

	if (stale && byId('stale').textContent !== text)
		byId('stale').textContent = text;
	if (stale && !document.title.startsWith('(?)'))
		document.title = `(?) ${document.title.replace(/^\(\d+\) /, '')}`;
	byId('stale').hidden = !stale;
}

async function refresh() {
	try {
		if (!document.hidden) {
			await refreshPage();
			refreshedAt = Date.now();
			failure = '';
			sample();
			if (points.length) {
				draw('rate', '/s');
				draw('p99', ' ms');
			}
		}
	} catch (error) {
		failure = error.message;
	}
	showAge();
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
setInterval(showAge, REFRESH_MS);
