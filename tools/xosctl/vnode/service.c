// SPDX-License-Identifier: GPL-2.0-or-later
#include "service.h"

#include <vnode/container/vnode.h>

#include "cmd/cmd.h"
#include "cmd/select_where.h"
#include "gridfile/plan.h"

#define TIME_MAX_DEFAULT 5000
#define MEMORY_MIB	 1024
#define MEMORY_MIB_MAX	 1048576
#define TIME_MAX_MAX	 86400000

int service_take_policy(struct args *args, uint32_t *out)
{
	const char *word = args_next(args);

	for (uint32_t i = 0; word && i <= WIRE_VN_POLICY_HOT; i++) {
		if (!strcmp(word, vnode_policy_name(i))) {
			*out = i;
			return EXIT_OK;
		}
	}
	return fail(EXIT_SYNTAX, "policy: active, semi-active, hot, warm or cold is expected");
}

int service_take_scheduler(struct args *args, uint32_t *out)
{
	const char *word = args_next(args);
	int kind = word ? vsched_kind_parse(word, strlen(word)) : -EINVAL;

	if (kind < 0)
		return fail(EXIT_SYNTAX, "scheduler: seq, sat, mat, lsa, pds or ord is expected");
	*out = (uint32_t)kind;
	return EXIT_OK;
}

int service_take_entropy(struct args *args, bool *fresh)
{
	const char *word = args_next(args);

	*fresh = word && !strcmp(word, "fresh");
	if (*fresh || (word && !strcmp(word, "fixed")))
		return EXIT_OK;
	return fail(EXIT_SYNTAX, "entropy: fixed or fresh is expected");
}

static int take_policy(struct args *args, const struct word *w, void *member)
{
	return service_take_policy(args, member);
}

static void show_policy(const void *member, const struct word *w, struct fields *out)
{
	fields_add(out, w->name, vnode_policy_name(*(const uint32_t *)member));
}

static int take_scheduler(struct args *args, const struct word *w, void *member)
{
	return service_take_scheduler(args, member);
}

static void show_scheduler(const void *member, const struct word *w, struct fields *out)
{
	fields_add(out, w->name, vsched_name(*(const uint32_t *)member));
}

static int take_entropy(struct args *args, const struct word *w, void *member)
{
	struct service_options *o = word_target(w, member);

	o->about.entropy_undecided = false;
	return service_take_entropy(args, member);
}

static void show_entropy(const void *member, const struct word *w, struct fields *out)
{
	const struct service_options *o = word_target(w, (void *)member);

	if (!o->about.entropy_undecided)
		fields_add(out, w->name, o->about.fresh_entropy ? "fresh" : "fixed");
}

/* Released commands accept a final "config" without a text. */
static int take_config(struct args *args, const struct word *w, void *member)
{
	return args->argc ? word_take_text(args, w, member) : EXIT_OK;
}

static const struct word_type policy_type = { .take = take_policy, .show = show_policy };
static const struct word_type scheduler_type = { .take = take_scheduler, .show = show_scheduler };
static const struct word_type entropy_type = { .take = take_entropy, .show = show_entropy };
static const struct word_type config_type = { .take = take_config,
					      .show = word_show_text,
					      .max = WIRE_VH_CONFIG_MAX };
static const struct word_type replicas_type = WORD_NUMBER(.min = 1, .max = WIRE_VN_MEMBERS_MAX);
static const struct word_type time_type =
	WORD_NUMBER(.max = TIME_MAX_MAX, .usual = TIME_MAX_DEFAULT);
static const struct word_type memory_type = WORD_NUMBER(.max = MEMORY_MIB_MAX, .usual = MEMORY_MIB);

static int take_where(struct args *args, const struct word *w, void *member)
{
	return word_take_text(args, w, member) ?: select_check_placement(*(struct bytes *)member);
}

static const struct word_type where_type = { .take = take_where, .show = word_show_text };

#define WORD_TARGET struct service_options

/* clang-format off */
const struct word service_words[] = {
	WORD_ROW(ONE, "service", "FILE", word_text, about.path,
		 "required; a shared object, or the name of an installed one")
	SERVICE_PLACEMENT_WORDS(WORD_ROW)
	SERVICE_WORDS(WORD_ROW)
	WORD_ROW(FLAG, "untried", "", word_custom, untried,
		 "switch to a new file without replaying recent requests with it")
	{ 0 },
};
/* clang-format on */

struct service_options service_defaults(struct bytes name)
{
	return (struct service_options){
		.about = { .name = name,
			   .scheduler = VSCHED_SAT,
			   .time_max_ms = TIME_MAX_DEFAULT,
			   .entropy_undecided = true },
		.memory_mib = MEMORY_MIB,
	};
}

struct wire_vn_about service_about(const struct service_options *o)
{
	struct wire_vn_about about = o->about;

	about.memory_max = o->memory_mib << 20;
	return about;
}

struct service_options service_options_of(const struct wire_deploy_info *info)
{
	struct service_options o = { .about = info->about,
				     .memory_mib = info->about.memory_max >> 20 };

	o.about.path = info->file;
	return o;
}

bool service_can_become(const struct service_options *was, const struct service_options *is)
{
	return bytes_eq(was->about.config, is->about.config) &&
	       was->about.time_max_ms == is->about.time_max_ms && was->memory_mib == is->memory_mib;
}

static int run_if(bool needed, const char *command, const char *name, const char *value)
{
	return needed ? step_command(&object_vnode, command, name, value, NULL) : EXIT_OK;
}

/* The policy hot allows no trial of a new file, and only it allows fresh entropy. */
int service_redefine(const struct service_options *was, const struct service_options *is)
{
	const struct wire_vn_about *a = &was->about, *b = &is->about;
	const char *name = scratch_text(b->name);
	bool entropy = a->fresh_entropy != b->fresh_entropy ||
		       (a->entropy_undecided && !b->entropy_undecided);
	int status = run_if(entropy && !b->fresh_entropy, "entropy", name, "fixed");

	if (status == EXIT_OK && !bytes_eq(a->path, b->path))
		status = vnode_upgrade(b->name, b->path, is->untried);
	status = status ?:
			  run_if(a->policy != b->policy, "policy", name,
				 vnode_policy_name(b->policy));
	status = status ?:
			  run_if(a->scheduler != b->scheduler, "scheduler", name,
				 vsched_name(b->scheduler));
	return status ?: run_if(entropy && b->fresh_entropy, "entropy", name, "fresh");
}
