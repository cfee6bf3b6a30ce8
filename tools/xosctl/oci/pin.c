// SPDX-License-Identifier: GPL-2.0-or-later
/* Which image a definition means, and the options that follow from it. */
#include "oci.h"

#include <unistd.h>

#include "gridfile/inputs.h"
#include "source.h"

static int take_image(struct args *args, const struct word *w, void *member)
{
	struct definition *d = word_target(w, member);

	d->spec.image_digest.len = 0;
	return word_take_text(args, w, member) ?:
		       d->spec.image.len       ? EXIT_OK :
						 fail(EXIT_SYNTAX, "image: the reference is empty");
}

static void show_image(const void *member, const struct word *w, struct fields *out)
{
	const struct definition *d = word_target(w, (void *)member);
	const struct wire_prog_spec *s = &d->spec;

	if (!s->image.len)
		return;
	fields_add(out, w->name,
		   scratch_printf("%.*s@%.*s", TEXT(s->image), TEXT(s->image_digest)));
	if (!s->data.len && s->image_config.volumes.len)
		fields_add(out, "data", "off");
	if (!s->port && s->image_config.ports.len)
		fields_add(out, "port", "off");
}

static int take_entrypoint(struct args *args, const struct word *w, void *member)
{
	struct wire_prog_spec *s = member;

	s->has_entrypoint = !args_match(args, "default");
	return s->has_entrypoint ? word_take_text(args, w, &s->entrypoint) : EXIT_OK;
}

static void show_entrypoint(const void *member, const struct word *w, struct fields *out)
{
	const struct wire_prog_spec *s = member;

	if (s->has_entrypoint)
		fields_add(out, w->name, scratch_text(s->entrypoint));
}

const struct word_type image_type = { .take = take_image, .show = show_image };
const struct word_type entrypoint_type = { .take = take_entrypoint, .show = show_entrypoint };

bool oci_can_change(const char *name)
{
	struct oci_source source;

	return *name && !oci_parse(name, "/", &source) && (source.local || *source.tag);
}

static int choose_image(struct definition *d, const struct wire_prog_spec *old,
			const char *file_dir)
{
	struct oci_source *source = scratch_alloc(sizeof(*source));
	const char *pinned = old ? scratch_text(old->image_digest) : "";
	struct wire_prog_spec *s = &d->spec;
	int status;

	status = oci_parse(scratch_text(s->image), file_dir ?: ".", source);
	if (status != EXIT_OK)
		return status;
	s->image = bytes_str(source->name);
	if (old && file_dir && !source->digest && bytes_eq(s->image, old->image) &&
	    (!source->local || access(source->location, F_OK)))
		source->digest = pinned;
	if ((!source->digest || strcmp(source->digest, pinned) != 0) && oci_resolve(source))
		return EXIT_REFUSED;
	s->image_digest = bytes_str(source->digest);
	s->has_image_config = s->has_image_place = true;
	/* The signature policy may refuse the same image under another tag. */
	if (!old || !bytes_eq(s->image_digest, old->image_digest) ||
	    (!source->local && source->by_tag && !bytes_eq(s->image, old->image))) {
		d->new_image = source;
		return oci_inspect(source, &s->image_config);
	}
	/* A copy of the grid file and its archive in another directory changes nothing. */
	if (source->local && file_dir)
		s->image = old->image;
	s->image_config = old->image_config;
	s->image_place = old->image_place;
	return EXIT_OK;
}

static int check_unchanged(struct bytes reference, const struct wire_prog_spec *old)
{
	struct oci_source source;
	int status = oci_parse(scratch_text(reference), "/", &source);

	if (status != EXIT_OK ||
	    (old && bytes_eq(bytes_str(source.name), old->image) &&
	     (!source.digest || bytes_eq(bytes_str(source.digest), old->image_digest))))
		return status;
	return input_missing(scratch_printf("the image %.*s", TEXT(reference)));
}

/* With NULL, the reference must mean the image of @old. This reads neither a file nor a registry. */
static int adopt_image(struct definition *d, const struct wire_prog_spec *old,
		       const struct wire_operation_image *image)
{
	struct wire_prog_spec *s = &d->spec;
	int status = image ? EXIT_OK : check_unchanged(s->image, old);

	if (status != EXIT_OK)
		return status;
	s->image = image ? image->name : old->image;
	s->image_digest = image ? image->digest : old->image_digest;
	s->image_config = image ? image->config : old->image_config;
	s->has_image_config = s->has_image_place = true;
	if (old && bytes_eq(s->image_digest, old->image_digest))
		s->image_place = old->image_place;
	else
		d->new_image = scratch_alloc(sizeof(*d->new_image));
	return EXIT_OK;
}

static int find_image(struct definition *d, const struct wire_prog_spec *old, const char *file_dir,
		      const char *input)
{
	const struct bytes *resolved = input_find(&inputs.resolved, input);
	struct buf b = scratch_buf(DESIRED_VALUE_MAX);
	struct wire_operation_image image;
	int status;

	if (inputs_submitted()) {
		const bool valid = resolved &&
				   !wire_set_decode(&wire_operation_image_set, *resolved, &image) &&
				   image.digest.len;

		return adopt_image(d, old, valid ? &image : NULL);
	}
	status = choose_image(d, old, file_dir);
	image = (struct wire_operation_image){ d->spec.image, d->spec.image_digest,
					       d->spec.image_config };
	if (status == EXIT_OK && !wire_set_encode(&wire_operation_image_set, &image, &b))
		input_record(&inputs.resolved, input, buf_bytes(&b));
	return status;
}

static int default_ports(struct definition *d)
{
	const struct wire_prog_spec *s = &d->spec;
	char *words[] = { "port", scratch_text(s->image_config.ports) };
	bool published = d->listens.n;

	if (strchr(words[1], ',') && (published || s->http || s->has_vip))
		return fail(EXIT_SYNTAX,
			    "the image has the ports %s; choose among them with 'port'", words[1]);
	if (*words[1] && d->new_image && !d->listens.n && (s->command.len || s->has_entrypoint))
		fprintf(stderr,
			"xosctl: using port %s of the image; if the command does not listen, give 'port off'\n",
			words[1]);
	return words_take(program_words, &(struct args){ 2, words }, d);
}

static bool is_below(const char *path, struct bytes dir)
{
	while (dir.len && dir.data[dir.len - 1] == '/')
		dir.len--;
	return dir.len && bytes_has_prefix(bytes_str(path), dir) && strchr("/", path[dir.len]);
}

/* What a program writes outside its one volume is lost, so only the administrator may decide that. */
static int default_data(struct definition *d, const struct wire_prog_spec *old)
{
	struct wire_prog_spec *s = &d->spec;
	struct bytes volumes = s->image_config.volumes;
	const char *first = scratch_text(volumes), *outside = "";

	if (d->data_given && strstr(scratch_text(s->data), ":/"))
		return fail(
			EXIT_SYNTAX,
			"data: give only the directory in the image; 'from' copies one of this machine");
	if (!d->data_given)
		s->data = old ? old->data : bytes_str(*first == '/' ? first : "");
	if (old && bytes_eq(volumes, old->image_config.volumes) && bytes_eq(s->data, old->data))
		return EXIT_OK;
	for (const char *dir = first; dir < first + volumes.len; dir += strlen(dir) + 1) {
		if (!is_below(dir, s->data))
			outside = scratch_printf("%s%s%s", outside, *outside ? ", " : "", dir);
	}
	if (*outside && !d->data_given)
		return fail(
			EXIT_SYNTAX,
			"the image keeps data in %s, outside %s; choose the directory to replicate with 'data'%s",
			outside, s->data.len ? scratch_text(s->data) : "any volume",
			old && old->data.len ? "" : ", or give 'data off'");
	if (*outside && s->data.len)
		fprintf(stderr,
			"xosctl: warning: the image keeps data in %s, which is outside 'data' and is lost at each restart\n",
			outside);
	return EXIT_OK;
}

int oci_pin(struct definition *d, const struct wire_prog_spec *old, const char *file_dir,
	    const char *input)
{
	const struct wire_prog_spec *s = &d->spec;
	const struct wire_prog_image *image = &s->image_config;
	int status;

	if (!s->image.len)
		return s->has_entrypoint ? fail(EXIT_SYNTAX, "'entrypoint' needs an 'image'") :
					   EXIT_OK;
	status = s->image_digest.len ? EXIT_OK : find_image(d, old, file_dir, input);
	if (status != EXIT_OK)
		return status;
	if (!s->command.len &&
	    !(s->has_entrypoint ? s->entrypoint.len : image->entrypoint.len + image->command.len))
		return fail(EXIT_SYNTAX, "the image %.*s needs a command", TEXT(s->image));
	if (!d->ports.given && (file_dir || !old))
		status = default_ports(d);
	else if (!d->ports.given && s->port && image->ports.len &&
		 !bytes_eq(image->ports, old->image_config.ports))
		fprintf(stderr,
			"xosctl: warning: the new image exposes %.*s, and the program keeps port %u; change that with 'port'\n",
			TEXT(image->ports), s->port);
	return status ?: default_data(d, old);
}
