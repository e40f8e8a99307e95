package io.tidemark.sinks.testing;

import reactor.blockhound.BlockHound;
import reactor.blockhound.integration.BlockHoundIntegration;

/** Lists the calls that may block on a non-blocking thread, each with its reason. Any other blocking call fails its test. */
public final class BlockHoundRules implements BlockHoundIntegration {
    @Override
    public void applyTo(BlockHound.Builder builder) {
        // BlockHound knows only the calls of java.io, but we use channels.
        for (String method : new String[] {"read", "write"}) {
            builder.markAsBlocking("sun.nio.ch.FileChannelImpl", method, "(Ljava/nio/ByteBuffer;)I");
        }
        builder.markAsBlocking("sun.nio.ch.FileChannelImpl", "force", "(Z)V");
        // Reads /dev/urandom, which does not block once the system has booted. Sealing draws its salts with it.
        builder.allowBlockingCallsInside("java.security.SecureRandom", "nextBytes")
                // A lock in Netty, held for a few instructions while a thread gets its own chunk of memory.
                .allowBlockingCallsInside("io.netty.buffer.AdaptivePoolingAllocator$MagazineGroup", "allocate")
                // Loads its native library from a file when first used, once per process.
                .allowBlockingCallsInside("com.github.luben.zstd.util.Native", "load")
                // Short locks in Netty's allocator for heap buffers, held for a few instructions.
                .allowBlockingCallsInside("io.netty.buffer.AdaptivePoolingAllocator", "allocate")
                .allowBlockingCallsInside("io.netty.buffer.AdaptivePoolingAllocator$AdaptiveByteBuf", "deallocate")
                // Reads the list of security providers from files when first used, once per process.
                .allowBlockingCallsInside("java.security.Security", "getProviders")
                .allowBlockingCallsInside("sun.security.jca.ProviderList", "getService")
                // Reads Java's cipher policy from files when first used, once per process.
                .allowBlockingCallsInside("javax.crypto.JceSecurity", "setupJurisdictionPolicies")
                // The lock of a timer's queue, held for a few instructions. Reactor allows this call when a task is
                // cancelled that runs once, but not for a periodic one. If BlockHound throws inside, the lock stays
                // closed forever.
                .allowBlockingCallsInside("java.util.concurrent.ScheduledThreadPoolExecutor$DelayedWorkQueue", "remove")
                // The locks of a pool of threads, held for a few instructions while it is given a task or counts its
                // tasks.
                .allowBlockingCallsInside("java.util.concurrent.ThreadPoolExecutor", "execute")
                .allowBlockingCallsInside("java.util.concurrent.ThreadPoolExecutor", "getTask")
                // A pool that shuts down holds each thread's lock for a moment. If BlockHound throws, a task is lost.
                .allowBlockingCallsInside("java.util.concurrent.ThreadPoolExecutor$Worker", "lock")
                // Netty ends TLS on the event loop, where Java waits for its own handshake task. If BlockHound throws
                // inside,
                // the lock stays closed forever.
                .allowBlockingCallsInside("sun.security.ssl.SSLEngineImpl", "closeOutbound")
                .allowBlockingCallsInside("sun.security.ssl.SSLEngineImpl", "closeInbound")
                // The same lock is taken when the state of a handshake is read. Netty does this when a connection ends
                // during one.
                .allowBlockingCallsInside("sun.security.ssl.SSLEngineImpl", "getHandshakeStatus")
                .allowBlockingCallsInside("sun.security.ssl.SSLEngineImpl", "getSession")
                // The SDK closes its connection pools on a thread of Netty that does nothing else.
                .allowBlockingCallsInside("io.netty.channel.pool.SimpleChannelPool", "close");
    }
}
