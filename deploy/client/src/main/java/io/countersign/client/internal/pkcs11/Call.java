package io.countersign.client.internal.pkcs11;

import java.util.Arrays;
import java.util.Optional;

/**
 * The PKCS#11 functions that the token implements, with their numbers and type signatures in
 * p11-kit's protocol. In a signature, u is an unsigned long, y a byte, s a padded string, v a
 * version, M a mechanism and A an attribute; the prefix a is an array, and f a caller's buffer.
 */
enum Call {
  INITIALIZE(1, "ayyay", ""),
  FINALIZE(2, "", ""),
  GET_INFO(3, "", "vsusv"),
  GET_SLOT_LIST(4, "yfu", "au"),
  GET_SLOT_INFO(5, "u", "ssuvv"),
  GET_TOKEN_INFO(6, "u", "ssssuuuuuuuuuuuvvs"),
  GET_MECHANISM_LIST(7, "ufu", "au"),
  GET_MECHANISM_INFO(8, "uu", "uuu"),
  OPEN_SESSION(10, "uu", "u"),
  CLOSE_SESSION(11, "u", ""),
  CLOSE_ALL_SESSIONS(12, "u", ""),
  GET_SESSION_INFO(13, "u", "uuuu"),
  LOGIN(18, "uuay", ""),
  LOGOUT(19, "u", ""),
  GET_ATTRIBUTE_VALUE(24, "uufA", "aAu"),
  FIND_OBJECTS_INIT(26, "uaA", ""),
  FIND_OBJECTS(27, "ufu", "au"),
  FIND_OBJECTS_FINAL(28, "u", ""),
  SIGN_INIT(42, "uMu", ""),
  SIGN(43, "uayfy", "ay"),
  SIGN_UPDATE(44, "uay", ""),
  SIGN_FINAL(45, "ufy", "ay");

  final int id;
  final String request;
  final String response;

  Call(int id, String request, String response) {
    this.id = id;
    this.request = request;
    this.response = response;
  }

  static Optional<Call> of(int id) {
    return Arrays.stream(values()).filter(call -> call.id == id).findFirst();
  }
}
