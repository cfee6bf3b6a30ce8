// SPDX-License-Identifier: GPL-2.0-or-later
/* Topics at whole nodes. */
#include <common/tests/node_rig.h>

/* A node of the rig tracks 256 topics for patterns. */
#define TOPICS 300

struct posted {
	struct pubsub_post post;
	bool done;
};

/* What somebody was given. */
struct heard {
	struct pubsub_sub sub;
	bool ready;
	uint32_t n;
	char last[16];
};

static void on_posted(struct pubsub_post *post)
{
	((struct posted *)post->ctx)->done = true;
}

static void publish(struct grid *g, const char *topic)
{
	struct posted p = { .post = { .done = on_posted } };

	p.post.ctx = &p;
	p.post.topic = bytes_str(topic);
	p.post.data = bytes_str("news");
	assert_int_equal(pubsub_publish(node_pubsub(g->peer[0].node), &p.post), 0);
	while (!p.done)
		step(g);
	assert_int_equal(p.post.status, 0);
}

static void on_ready(struct pubsub_sub *sub, int status)
{
	assert_int_equal(status, 0);
	((struct heard *)sub->ctx)->ready = true;
}

static void on_message(struct pubsub_sub *sub, const struct pubsub_message *m)
{
	struct heard *h = sub->ctx;

	h->n++;
	assert_true(m->topic.len < sizeof(h->last));
	memcpy(h->last, m->topic.data, m->topic.len);
	h->last[m->topic.len] = 0;
}

/* Who wants a pattern gets all that is published, also of more topics than a node can follow. */
static void test_more_topics_than_room(void **state)
{
	struct heard h = { .sub = { .ready = on_ready, .message = on_message, .pattern = true } };
	struct grid *g = grid_new(1);
	struct pubsub *p;
	char topic[16];

	boot_settled(g, 3);
	p = node_pubsub(g->peer[0].node);
	h.sub.ctx = &h;
	h.sub.topic = bytes_str("t*");
	assert_int_equal(pubsub_follow(p, &h.sub), 0);
	while (!h.ready)
		step(g);
	for (uint32_t i = 0; i < 2 * TOPICS; i++) {
		snprintf(topic, sizeof(topic), "t%u", i % TOPICS);
		publish(g, topic);
		run(g, ENV_MS);
		assert_int_equal(h.n, i + 1);
		assert_string_equal(h.last, topic);
	}
	assert_in_range(pubsub_counters(p)->loose, 1, 2 * TOPICS);
	pubsub_leave(p, &h.sub);
	grid_free(g);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_more_topics_than_room),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
