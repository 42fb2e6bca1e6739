/*
 * A PKCS#11 library for tests. It passes calls on to SoftHSM, adds one vendor's habits, and can fail one call.
 *
 * FOLDER, given to the compiler, holds SoftHSM's library and settings, and two files:
 *   plan   "HABIT N CODE AFTER": call number N returns CODE, after it took effect if AFTER is 1
 *   calls  gets one byte for each call, its position in CK_FUNCTION_LIST, so that the count spans processes
 *
 * On 64-bit Unix every argument is one word, so all functions share one type, and no header is needed.
 */
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

typedef unsigned long word;
typedef word (*function)(word, word, word, word, word, word, word, word);
typedef struct { unsigned char version[2]; function at[68]; } function_list;
typedef struct { word type; const void *value; word length; } attribute;

enum { INITIALIZE = 0, FINALIZE = 1, GET_FUNCTION_LIST = 3, OPEN_SESSION = 12, LOGIN = 18, COPY_OBJECT = 21 };
enum { FIND_INIT = 26, FIND = 27, FIND_FINAL = 28, GENERATE_KEY_PAIR = 59 };
enum { CLASS = 0, LABEL = 3, ID = 0x102, PUBLIC_KEY = 2, PRIVATE_KEY = 3, RW_SESSION = 2, MIN_PIN = 4 };
enum { FUNCTION_FAILED = 6, ARGUMENTS_BAD = 7, TEMPLATE_INCONSISTENT = 0xd1, USER_TYPE_INVALID = 0x103, REJECTED = 0x200 };

static function_list *soft, own;
static char habit[32];

static int is(const char *name) { return strcmp(habit, name) == 0; }

static word pass(int call, word a, word b, word c, word d, word e) { return soft->at[call](a, b, c, d, e, 0, 0, 0); }

/* Starts SoftHSM afresh, as in a new process, and leaves the caller's variables as they were. */
static word initialize(word arguments) {
  if (is("yubihsm-settings") && access("yubihsm_pkcs11.conf", R_OK) && !getenv("YUBIHSM_PKCS11_CONF")) return ARGUMENTS_BAD;
  char *former = getenv("SOFTHSM2_CONF");
  setenv("SOFTHSM2_CONF", FOLDER "/conf", 1);
  pass(FINALIZE, 0, 0, 0, 0, 0);
  word code = pass(INITIALIZE, arguments, 0, 0, 0, 0);
  if (former) setenv("SOFTHSM2_CONF", former, 1); else unsetenv("SOFTHSM2_CONF");
  return code;
}

static const attribute *named(const attribute *template, word count, word type) {
  for (word i = 0; i < count; i++) if (template[i].type == type) return &template[i];
  return NULL;
}

/* Copies half of the key pair "spare" under a label, since finding primes for each case would take minutes. */
static word copy_spare(word session, word class, const attribute *label, word made) {
  attribute spare[] = {{CLASS, &class, sizeof class}, {LABEL, "spare", 5}};
  word object = 0, count = 0;
  pass(FIND_INIT, session, (word) spare, 2, 0, 0);
  pass(FIND, session, (word) &object, 1, (word) &count, 0);
  pass(FIND_FINAL, session, 0, 0, 0, 0);
  return pass(COPY_OBJECT, session, object, (word) label, 1, made);
}

static word generate(const word *a) {
  if (is("kms") && a[3] > 0) return TEMPLATE_INCONSISTENT;
  const attribute *id = named((attribute *) a[4], a[5], ID);
  attribute label = *named((attribute *) a[4], a[5], LABEL);
  /* A NetHSM's key has one name, and the id comes first. */
  if (is("nethsm") && id) label = (attribute) {LABEL, id->value, id->length};
  if (is("renaming")) label = (attribute) {LABEL, "other", 5};
  word code = copy_spare(a[0], PUBLIC_KEY, &label, a[6]);
  if (!code) code = copy_spare(a[0], PRIVATE_KEY, &label, a[7]);
  /* A YubiHSM keeps an id of over two bytes in a second object, which the user may have no right to write. */
  return !code && is("yubihsm") && id && id->length > 2 ? REJECTED : code;
}

static word act(int call, const word *a) {
  if (call == GET_FUNCTION_LIST) return *(function_list **) a[0] = &own, 0;
  if (call == INITIALIZE) return initialize(a[0]);
  if (call == GENERATE_KEY_PAIR) return generate(a);
  if (call == OPEN_SESSION && is("cloudhsm") && !(a[1] & RW_SESSION)) return FUNCTION_FAILED;
  if (call == OPEN_SESSION && is("write-protected") && (a[1] & RW_SESSION)) return 0xe2;
  if (call == LOGIN && is("yubihsm") && a[3] < MIN_PIN) return ARGUMENTS_BAD;
  word code = soft->at[call](a[0], a[1], a[2], a[3], a[4], a[5], a[6], a[7]);
  return code && call == LOGIN && is("nethsm") ? USER_TYPE_INVALID : code;
}

static word enter(int call, const word *a) {
  long failing;
  word code;
  int after;
  FILE *plan = fopen(FOLDER "/plan", "r"), *calls = fopen(FOLDER "/calls", "a");
  if (!plan || !calls || fscanf(plan, "%31s %ld %lu %d", habit, &failing, &code, &after) != 4) abort();
  fputc(call, calls);
  fflush(calls);
  int fails = ftell(calls) == failing;
  fclose(plan);
  fclose(calls);
  if (!fails) return act(call, a);
  if (after) act(call, a);
  return code;
}

/* The functions that Cryptoki.Call lists. */
#define CALLS(X) X(0) X(1) X(4) X(6) X(11) X(12) X(13) X(18) X(19) X(20) X(22) X(24) X(26) X(27) X(28) X(33) X(34) X(42) X(43) X(59) X(62)
#define DEFINE(n) \
  static word call_##n(word a, word b, word c, word d, word e, word f, word g, word h) { return enter(n, (word[]) {a, b, c, d, e, f, g, h}); }
#define LIST(n) own.at[n] = call_##n;
CALLS(DEFINE)

word C_GetFunctionList(function_list **list) {
  if (!soft) {
    void *library = dlopen(FOLDER "/soft.so", RTLD_NOW | RTLD_LOCAL);
    if (!library || ((word (*)(function_list **)) dlsym(library, "C_GetFunctionList"))(&soft)) abort();
    CALLS(LIST)
  }
  return enter(GET_FUNCTION_LIST, (word[8]) {(word) list});
}
