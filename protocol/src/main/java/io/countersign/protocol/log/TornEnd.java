package io.countersign.protocol.log;

/**
 * A torn write: the never-acknowledged bytes that an interrupted write left after the last seal.
 *
 * @param copy the file to which they were copied before truncation
 * @param segment number of the truncated segment
 */
public record TornEnd(String copy, int segment) {}
