/**
 * The benchmarks behind {@code countersign lab bench}. Costs are ratios to a baseline measured in
 * the same run ({@code BareExponentiation}), so they compare across machines. See
 * docs/operate/performance.md.
 *
 * <ul>
 *   <li>{@code Primitives} measures a device's arithmetic and needs no ring.
 *   <li>{@code RingBench}, {@code LatencyBench} and {@code StartBench} measure cost and throughput,
 *       latency, and start-up time on a running local ring.
 *   <li>{@code RateBench} measures batches and single requests with everything counted.
 *   <li>{@code Orders} prepares requests, {@code SigningLoad} submits them, and {@code
 *       ProcessCosts} reads CPU and memory use.
 *   <li>{@code Row}, {@code Distribution} and {@code LoadPicture} present the results.
 * </ul>
 */
@NullMarked
package io.countersign.deploy.bench;

import org.jspecify.annotations.NullMarked;
