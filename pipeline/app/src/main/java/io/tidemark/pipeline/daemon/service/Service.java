package io.tidemark.pipeline.daemon.service;

import io.tidemark.pipeline.config.Configuration;
import io.tidemark.pipeline.daemon.ahead.ArchiveLines;
import io.tidemark.pipeline.daemon.fetch.Recoveries;
import io.tidemark.pipeline.daemon.lag.Followers;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.Engine;
import reactor.core.Disposable;

/** Everything that works for callers under one configuration. A new configuration gets a new Service. */
public final class Service implements Disposable {
    private final Configuration configuration;
    private final CommandContext context;
    private final Followers followers;
    private final ArchiveLines archiving;
    private final Recoveries recoveries;

    public Service(CommandContext context) {
        Engine engine = context.engine();
        this.configuration = context.configuration();
        this.context = context;
        this.followers = new Followers(context);
        this.archiving = new ArchiveLines(context, engine.memory(configuration.limits()), followers::archived);
        this.recoveries = new Recoveries(engine.memory(configuration.limits()), engine.files());
    }

    public Configuration configuration() {
        return configuration;
    }

    public CommandContext context() {
        return context;
    }

    public ArchiveLines archiving() {
        return archiving;
    }

    public Recoveries recoveries() {
        return recoveries;
    }

    @Override
    public void dispose() {
        recoveries.dispose();
        archiving.dispose();
        followers.dispose();
        context.close();
    }

    @Override
    public boolean isDisposed() {
        return archiving.isDisposed();
    }
}
