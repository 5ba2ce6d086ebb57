/* SPDX-License-Identifier: Apache-2.0 */
/* What a wizard needs to know: given on the command line, or asked at a terminal, and checked in the same way. */
#ifndef QD_QUORUMCTL_QUESTION_H
#define QD_QUORUMCTL_QUESTION_H

#include <stdbool.h>

enum { QD_QUESTION_BYTES = 1024 }; /* of a typed line: eight addresses, or a command */

struct qd_question {
	const char *name; /* in messages: its option */
	const char *text;
	const char *expected;
	bool (*is_good)(const char *answer);
	bool required;
	const char *answer; /* NULL: none */
	char typed[QD_QUESTION_BYTES];
};

bool qd_question_can_ask(void);

/* Until the answer is good; an empty line is `usual`, which may be NULL. One that has an answer is not asked. 0, or
 * QD_CTL_USAGE after a message: the input has ended. */
int qd_question_ask(const char *command, struct qd_question *q, const char *usual);

/* Of an answer from the command line. 0, or QD_CTL_USAGE after a message. */
int qd_question_check(const char *command, const struct qd_question *q);

#define QD_QUESTION_NAME "a name of 1 to 63 letters, digits, '.', '_' or '-'"
bool qd_question_is_name(const char *answer);

#endif
