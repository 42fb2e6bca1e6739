package io.countersign.deploy.judge;

import java.util.List;

/**
 * Something that was done to the ring.
 *
 * @param begin milliseconds since 1970
 * @param end the same
 */
record Fault(long number, String kind, List<String> victims, String detail, long begin, long end) {}
