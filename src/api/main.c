/* SPDX-License-Identifier: Apache-2.0 */
/* quorum-api: options, the listening socket, the user, the loop. */
#include "api/alerts/alerts.h"
#include "api/privcmd_gate.h"
#include "api/console/console.h"
#include "api/listener.h"
#include "api/http/log.h"
#include "api/port.h"
#include "conf/value.h"
#include "os/log_sink.h"
#include "version/version.h"

#include <systemd/sd-event.h>

#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <grp.h>
#include <pwd.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

enum {
	STATUS_USAGE = 64,
	REPLACED_POLL_US = 1000000, /* whether another quorum-api has taken the socket's name */
	PASSWD_BYTES = 16384,
};

struct options {
	const char *control;
	const char *socket;
	const char *user;
	mode_t mode;
	struct qd_port port; /* number 0: none */
	struct qd_port console_port;
	struct qd_console_names console_names;
	bool console_actions;
	struct qd_conf_alerts alerts;
	bool follow; /* the process without rights: serves what the other one hands to it */
};

struct program {
	struct options options;
	sd_event *event;
	struct qd_console console;
	struct stat identity; /* of the socket that we made */
};

static const char usage[] =
	"usage: quorum-api --control PATH --socket PATH [--user NAME] [--mode OCTAL] [--port N [--address "
	"IP]]\n"
	"       [--console-port N --console-certificate-file PATH --console-key-file PATH\n"
	"        --console-password-file PATH [--console-address IP] [--console-actions]\n"
	"        [--console-configure-password-file PATH]]\n"
	"       [--alerts-script PATH --alerts-timeout-ms N --alerts-delay-ms N]\n"
	"Serves HTTP and JSON on the unix socket; quorum-runner starts it. See quorumd(8).\n"
	"It starts itself again with --follow, as user NAME, for everybody but root.\n";

static _Noreturn void fatal(const char *what, int problem)
{
	qd_api_log(LOG_ERR, "%s: %s", what, strerrordesc_np(problem));
	exit(EXIT_FAILURE);
}

static bool read_port(const char *text, uint16_t *port)
{
	uint64_t number = 0;
	const bool good = qd_value_decimal(text, UINT16_MAX, &number);
	*port = (uint16_t)number;
	return good && number > 0;
}

static bool read_address(const char *text, struct qd_address *address)
{
	return text[0] == '\0' || qd_address_parse(text, address);
}

/* False: it is none of the console's, or its value is wrong. */
static bool read_console_option(int c, const char *value, struct options *o)
{
	if (c == 'C')
		o->console_names.certificate = value;
	else if (c == 'K')
		o->console_names.key = value;
	else if (c == 'W')
		o->console_names.password = value;
	else if (c == 'G')
		o->console_names.configure_password = value;
	else if (c == 'X')
		o->console_actions = true;
	else
		return (c == 'P' && read_port(value, &o->console_port.number)) ||
		       (c == 'A' && read_address(value, &o->console_port.address));
	return true;
}

static bool read_ms(const char *text, struct qd_span *span)
{
	uint64_t ms = 0;
	const bool good = qd_value_decimal(text, INT32_MAX, &ms);
	*span = qd_span_ms(good ? (int64_t)ms : 0);
	return good;
}

/* False: it is none of the alerts', or its value is wrong. */
static bool read_alerts_option(int c, const char *value, struct qd_conf_alerts *a)
{
	if (c == 'S')
		return (size_t)snprintf(a->script, sizeof(a->script), "%s", value) < sizeof(a->script);
	return (c == 'T' && read_ms(value, &a->timeout)) || (c == 'D' && read_ms(value, &a->delay));
}

static int read_options(int argc, char **argv, struct options *o)
{
	static const struct option names[] = {
		{"control", required_argument, NULL, 'c'},
		{"socket", required_argument, NULL, 's'},
		{"user", required_argument, NULL, 'u'},
		{"mode", required_argument, NULL, 'm'},
		{"follow", no_argument, NULL, 'f'},
		{"help", no_argument, NULL, 'h'},
		{"version", no_argument, NULL, 'V'},
		{"port", required_argument, NULL, 'p'},
		{"address", required_argument, NULL, 'a'},
		{"console-port", required_argument, NULL, 'P'},
		{"console-address", required_argument, NULL, 'A'},
		{"console-certificate-file", required_argument, NULL, 'C'},
		{"console-key-file", required_argument, NULL, 'K'},
		{"console-password-file", required_argument, NULL, 'W'},
		{"console-actions", no_argument, NULL, 'X'},
		{"console-configure-password-file", required_argument, NULL, 'G'},
		{"alerts-script", required_argument, NULL, 'S'},
		{"alerts-timeout-ms", required_argument, NULL, 'T'},
		{"alerts-delay-ms", required_argument, NULL, 'D'},
		{NULL, 0, NULL, 0}};
	for (int c = getopt_long(argc, argv, "", names, NULL); c != -1;
	     c = getopt_long(argc, argv, "", names, NULL)) {
		if (c == 'c')
			o->control = optarg;
		else if (c == 's')
			o->socket = optarg;
		else if (c == 'u')
			o->user = optarg;
		else if (c == 'f')
			o->follow = true;
		else if ((c == 'm' && qd_value_octal(optarg, 0777, &o->mode)) ||
			 (c == 'p' && read_port(optarg, &o->port.number)) ||
			 (c == 'a' && read_address(optarg, &o->port.address)) ||
			 read_console_option(c, optarg, o) || read_alerts_option(c, optarg, &o->alerts))
			continue;
		else if (c == 'h' || c == 'V') {
			(void)(c == 'h' ? fputs(usage, stdout) : printf("quorum-api %s\n", qd_version));
			exit(EXIT_SUCCESS);
		} else
			return STATUS_USAGE;
	}
	const struct qd_console_names *n = &o->console_names;
	if (o->console_port.number != 0 && (n->certificate == NULL || n->key == NULL || n->password == NULL))
		return STATUS_USAGE;
	return o->control == NULL || o->socket == NULL || optind != argc ? STATUS_USAGE : 0;
}

/* The user to become; id 0: stay. */
static void find_user(const char *name, uid_t *uid, gid_t *gid)
{
	static char buffer[PASSWD_BYTES];
	struct passwd entry;
	struct passwd *found = NULL;
	*uid = 0;
	*gid = 0;
	if (name[0] == '\0' || geteuid() != 0)
		return;
	if (getpwnam_r(name, &entry, buffer, sizeof(buffer), &found) != 0 || found == NULL)
		return;
	*uid = entry.pw_uid;
	*gid = entry.pw_gid;
}

/* Made under another name, with its rights, then renamed: the newest quorum-api has the name, at every moment. */
static int make_socket(struct program *p, uid_t uid, gid_t gid)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	int len = snprintf(address.sun_path, sizeof(address.sun_path), "%s.%d", p->options.socket,
			   (int)getpid());
	if (len < 0 || (size_t)len >= sizeof(address.sun_path))
		fatal(p->options.socket, ENAMETOOLONG);
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	(void)unlink(address.sun_path); /* of a process with the same id before; usually not there */
	mode_t mask = umask(0777);
	if (fd < 0 || bind(fd, (const struct sockaddr *)&address, sizeof(address)) != 0)
		fatal(p->options.socket, errno);
	(void)umask(mask); /* returns the mask, not a status */
	if ((uid != 0 && chown(address.sun_path, uid, gid) != 0) ||
	    chmod(address.sun_path, p->options.mode) != 0 || listen(fd, SOMAXCONN) != 0 ||
	    lstat(address.sun_path, &p->identity) != 0 || rename(address.sun_path, p->options.socket) != 0)
		fatal(p->options.socket, errno);
	return fd;
}

static void become(const struct options *o)
{
	uid_t uid = 0;
	gid_t gid = 0;
	find_user(o->user, &uid, &gid);
	if (uid == 0 && geteuid() == 0 && o->user[0] != '\0')
		qd_api_log(LOG_WARNING, "there is no user %s: running as root", o->user);
	if (uid != 0 && (setgroups(0, NULL) != 0 || setgid(gid) != 0 || setuid(uid) != 0))
		fatal("user", errno);
	if (faccessat(AT_FDCWD, o->socket, F_OK, AT_EACCESS) != 0) {
		qd_api_log(LOG_ERR,
			   "%s: user %s cannot reach it: allow everybody to search its "
			   "folder (chmod a+x)",
			   o->socket, o->user);
		exit(EXIT_FAILURE);
	}
}

static int on_poll(sd_event_source *source, uint64_t usec, void *context)
{
	struct program *p = context;
	struct stat now;
	(void)usec;
	bool seen = lstat(p->options.socket, &now) == 0;
	if ((!seen && errno == ENOENT) ||
	    (seen && (now.st_ino != p->identity.st_ino || now.st_dev != p->identity.st_dev))) {
		qd_api_log(LOG_NOTICE, "%s: this quorum-api exits",
			   seen ? "another one has taken the socket" : "its socket was removed");
		return sd_event_exit(p->event, EXIT_SUCCESS);
	}
	if (sd_event_source_set_time_relative(source, REPLACED_POLL_US) < 0)
		return -EIO;
	return sd_event_source_set_enabled(source, SD_EVENT_ONESHOT);
}

static void need(int status, const char *what)
{
	if (status < 0)
		fatal(what, -status);
}

static void block_signals(void)
{
	sigset_t mask;
	(void)sigemptyset(&mask);
	(void)sigaddset(&mask, SIGTERM);
	(void)sigaddset(&mask, SIGINT);
	(void)sigaddset(&mask, SIGPIPE);
	(void)sigaddset(&mask, SIGCHLD);
	if (sigprocmask(SIG_SETMASK, &mask, NULL) != 0)
		fatal("signals", errno);
}

static bool may_open(const struct qd_port *port)
{
	if (port->number != 0 && geteuid() == 0)
		qd_api_log(LOG_ERR,
			   "%s stays closed, because root would serve it: let api.user name a user that "
			   "exists (systemd-sysusers makes quorumd), and restart quorumd",
			   port->key);
	return port->number != 0 && geteuid() != 0;
}

static void open_port(struct program *p)
{
	struct qd_port *port = &p->options.port;
	if (!may_open(port))
		return;
	if (qd_http_open(p->event, p->options.control, QD_HTTP_FOR_NETWORK, &port->http) != 0)
		fatal("HTTP", errno);
	need(qd_port_open(p->event, port), port->key);
}

static bool takes_commands(const struct options *o)
{
	return o->console_port.number != 0 &&
	       (o->console_actions || o->console_names.configure_password != NULL);
}

/* NULL: the console only shows, if there is one. */
static struct qd_privcmd_gate *open_gate(const struct program *p, struct qd_http *http)
{
	const struct options *o = &p->options;
	const struct qd_privcmd_gate_config config = {
		.socket = o->socket, .http = http, .actions = o->console_actions, .names = o->console_names};
	if (!takes_commands(o))
		return NULL;
	struct qd_privcmd_gate *gate = qd_privcmd_gate_open(p->event, &config);
	if (gate == NULL)
		fatal("the console's commands", errno);
	return gate;
}

/* While this process has its rights. What is wrong with the console takes nothing from the socket and api.port. */
static void read_console(struct program *p)
{
	struct options *o = &p->options;
	char why[QD_CONSOLE_WHY_MAX];
	if (o->console_port.number == 0 ||
	    qd_console_open(&p->console, &o->console_names, o->console_actions,
			    takes_commands(o) ? QD_API_LISTENER_PRIVCMDS_FD : -1, why))
		return;
	qd_api_log(LOG_ERR, "console.port stays closed: %s; then restart quorumd", why);
	o->console_port.number = 0;
}

static void open_console(struct program *p)
{
	struct qd_port *port = &p->options.console_port;
	const struct qd_console_names *names = &p->options.console_names;
	if (!may_open(port))
		return;
	/* Other processes of api.user do not read key and sessions here. */
	if (prctl(PR_SET_DUMPABLE, 0, 0, 0, 0) != 0)
		fatal("PR_SET_DUMPABLE", errno);
	if (qd_http_open_console(p->event, p->options.control, &p->console, &port->http) == 0)
		need(qd_port_open(p->event, port), port->key);
	else
		qd_api_log(LOG_ERR,
			   "console.port stays closed: TLS does not start with %s and %s: expected a "
			   "certificate and its own key, as PEM without a passphrase; then restart quorumd",
			   names->certificate, names->key);
}

static int run(struct program *p, char *const *child)
{
	struct qd_http *http = NULL;
	struct qd_api_listener *api_listener = NULL;
	struct qd_alerts *alerts = NULL;
	struct qd_privcmd_gate *gate = NULL;
	uid_t uid = 0;
	gid_t gid = 0;
	int fd = -1;
	if (p->options.follow) {
		qd_log_sink_detach();
		read_console(p);
		become(&p->options);
	} else {
		find_user(p->options.user, &uid, &gid);
		/* quorumd has no right to that once it runs. */
		if (uid != 0 && lchown(p->options.control, uid, gid) != 0 && errno != ENOENT)
			fatal(p->options.control, errno);
		fd = make_socket(p, uid, gid);
	}
	if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0)
		fatal("PR_SET_NO_NEW_PRIVS", errno);
	need(sd_event_new(&p->event), "event loop");
	need(sd_event_add_signal(p->event, NULL, SIGTERM, NULL, NULL), "SIGTERM");
	need(sd_event_add_signal(p->event, NULL, SIGINT, NULL, NULL), "SIGINT");
	if (qd_http_open(p->event, p->options.control,
			 p->options.follow ? QD_HTTP_FOR_USERS : QD_HTTP_FOR_ROOT, &http) != 0)
		fatal("HTTP", errno);
	if (p->options.follow) {
		need(qd_api_listener_follow(p->event, http), "connections");
		open_port(p);
		open_console(p);
	} else {
		need(sd_event_add_time_relative(p->event, NULL, CLOCK_MONOTONIC, REPLACED_POLL_US, 100000,
						on_poll, p),
		     "timer");
		gate = open_gate(p, http);
		if (qd_api_listener_open(p->event, fd, gate != NULL ? qd_privcmd_gate_fd(gate) : -1, child,
					 http, &api_listener) != 0)
			fatal("connections", errno);
		alerts = qd_alerts_open(p->event, p->options.control, &p->options.alerts);
	}
	int status = sd_event_loop(p->event);
	qd_alerts_close(alerts);
	qd_api_listener_close(api_listener);
	qd_privcmd_gate_close(gate);
	qd_http_close(http);
	qd_http_close(p->options.port.http);
	qd_http_close(p->options.console_port.http);
	qd_console_close(&p->console);
	(void)sd_event_unref(p->event); /* returns NULL */
	return status < 0 ? EXIT_FAILURE : status;
}

int main(int argc, char **argv)
{
	static char follow[] = "--follow";
	struct program p = {.options = {.user = "",
					.mode = 0660,
					.port.key = "api.port",
					.console_port.key = "console.port"}};
	char **child = calloc((size_t)argc + 2, sizeof(*child));
	if (child == NULL)
		fatal("arguments", ENOMEM);
	memcpy(child, argv, (size_t)argc * sizeof(*child));
	child[argc] = follow;
	if (read_options(argc, argv, &p.options) != 0) {
		(void)fputs(usage, stderr);
		free(child);
		return STATUS_USAGE;
	}
	block_signals();
	const int status = run(&p, child);
	free(child);
	return status;
}
