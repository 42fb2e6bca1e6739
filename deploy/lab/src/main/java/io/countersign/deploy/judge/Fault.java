package io.countersign.deploy.judge;

import java.util.List;

/**
 * A fault that was injected into the ring.
 *
 * @param begin its start in epoch milliseconds
 * @param end its end in epoch milliseconds
 */
record Fault(long number, String kind, List<String> victims, String detail, long begin, long end) {}
