package io.tidemark.sinks.testing;

import io.netty.util.LeakPresenceDetector;

/**
 * Counts every pooled and direct buffer of Netty. A test can read the count while work is still ending.
 *
 * <p>It is set by {@code -Dio.netty.customResourceLeakDetector}. Netty calls these constructors, once for each kind of
 * resource.
 */
public final class CountingLeakDetector<T> extends LeakPresenceDetector<T> {
    /** Replaced after it has reported a leak, so that one leak fails only one test. */
    @SuppressWarnings("NonFinalStaticField")
    private static volatile ResourceScope scope = new ResourceScope("tests");

    @SuppressWarnings("NonFinalStaticField")
    private static volatile ResourceScope sdk = new ResourceScope("Amazon's SDK");

    public CountingLeakDetector(Class<?> resourceType) {
        super(resourceType);
    }

    @SuppressWarnings("deprecation")
    public CountingLeakDetector(Class<?> resourceType, int samplingInterval) {
        super(resourceType, samplingInterval);
    }

    @SuppressWarnings("deprecation")
    public CountingLeakDetector(Class<?> resourceType, int samplingInterval, long maxActive) {
        super(resourceType, samplingInterval);
    }

    @Override
    protected ResourceScope currentScope() {
        return isReceivedBySdk() ? sdk : scope;
    }

    /**
     * Returns whether Amazon's SDK has allocated this buffer for data that it received. These buffers never leave the SDK,
     * which gives us copies. It sometimes fails to release one (2.57.8: after 4 of 40 fetches that ended with "access denied").
     */
    private static boolean isReceivedBySdk() {
        return Thread.currentThread().getName().startsWith("aws-java-sdk-NettyEventLoop")
                && StackWalker.getInstance()
                        .walk(frames -> frames.limit(16)
                                .anyMatch(frame -> frame.getMethodName().equals("ioBuffer")));
    }

    /** Begins anew to count the buffers that the SDK receives. */
    public static void forgetThoseOfTheSdk() {
        sdk = new ResourceScope("Amazon's SDK");
    }

    public static boolean anyOpenInTheSdk() {
        return sdk.hasOpenResources();
    }

    static boolean anyOpen() {
        return scope.hasOpenResources();
    }

    /** Fails if any buffer is not released. If the stacks of their allocation were recorded, the error shows them. */
    public static void check() {
        if (scope.hasOpenResources()) {
            ResourceScope leaked = scope;
            scope = new ResourceScope("tests");
            leaked.close();
        }
    }
}
