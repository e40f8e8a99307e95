package io.tidemark.pipeline.daemon.service;

import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.daemon.ahead.ArchiveLines;
import io.tidemark.pipeline.daemon.fetch.Recoveries;
import io.tidemark.pipeline.daemon.lag.Followers;
import io.tidemark.pipeline.runtime.Engine;
import io.tidemark.pipeline.runtime.Site;
import reactor.core.Disposable;

/** Everything that works for callers under one configuration. A new configuration gets a new Service. */
public final class Service implements Disposable {
    private final Configuration configuration;
    private final Site site;
    private final Followers followers;
    private final ArchiveLines archiving;
    private final Recoveries recoveries;

    public Service(Site site) {
        Engine engine = site.engine();
        this.configuration = site.configuration();
        this.site = site;
        this.followers = new Followers(site);
        this.archiving = new ArchiveLines(site, engine.memory(configuration.limits()), followers::archived);
        this.recoveries = new Recoveries(engine.memory(configuration.limits()), engine.files());
    }

    public Configuration configuration() {
        return configuration;
    }

    public Site site() {
        return site;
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
        site.close();
    }

    @Override
    public boolean isDisposed() {
        return archiving.isDisposed();
    }
}
