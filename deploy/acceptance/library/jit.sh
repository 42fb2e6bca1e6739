# shellcheck shell=bash
# Options with which the checks' short-lived JVMs use less CPU time.
# The optimizing compiler pays only for what runs long, and for big numbers.
late_jit=(-XX:Tier4InvocationThreshold=100000 -XX:Tier4MinInvocationThreshold=20000 -XX:Tier4CompileThreshold=300000 -XX:Tier4BackEdgeThreshold=400000
  -XX:CompileCommand=quiet '-XX:CompileCommand=CompileThresholdScaling,java.math.*::*,0.05'
  '-XX:CompileCommand=CompileThresholdScaling,sun.security.provider.*::implCompress*,0.05'
  -XX:+UnlockDiagnosticVMOptions -XX:-C1Profile{Branches,Calls,VirtualCalls,InlinedCalls,Checkcasts})
# The interpreter is slow, so JVMs that outlive one command compile sooner than by default.
early_jit=(-XX:Tier3InvocationThreshold=100 -XX:Tier3CompileThreshold=800 -XX:Tier3MinInvocationThreshold=30 -XX:Tier3BackEdgeThreshold=4000)
# Huge pages save a JVM some CPU time. Where there are none, Java would warn on its standard output.
huge_pages=()
if grep -qs '\[madvise\]' /sys/kernel/mm/transparent_hugepage/enabled; then huge_pages=(-XX:+UseTransparentHugePages); fi
# shellcheck disable=SC2034 # For the checks.
node_jit=("${late_jit[@]}" "${huge_pages[@]}" "${early_jit[@]}" -XX:C1MaxInlineSize=12)
# Loading classes would cause full collections, and most reflective calls are too rare to repay generated code.
cheap_start=("${huge_pages[@]}" -XX:MetaspaceSize=128m -Dsun.reflect.inflationThreshold=1000)
late_jit+=("${cheap_start[@]}")
# shellcheck disable=SC2034 # For a node that no supervisor gives its options.
quick_jit=(-XX:TieredStopAtLevel=1 -XX:-UsePerfData "${cheap_start[@]}" "${early_jit[@]}" -XX:C1MaxInlineSize=12)
