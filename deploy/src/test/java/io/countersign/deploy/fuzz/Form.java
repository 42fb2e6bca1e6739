package io.countersign.deploy.fuzz;

/** The structure of a fuzz target's input. */
public enum Form {
  OCTETS,
  TEXT,
  JSON,
  /** A type byte followed by JSON. */
  TYPED,
  /** A type byte followed by CBOR. */
  MESSAGE,
  /** Lines of text, whose order and number matter. */
  LINES
}
