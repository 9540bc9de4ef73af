package dev.understudy.support;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/** Follows {@link EmbeddedServers} as the tests run. A JVM runs one test at a time. */
public final class EmbeddingExtension implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) {
        Launch.setEmbedding(embeds(context));
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        Launch.setEmbedding(embeds(context));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Launch.setEmbedding(false);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        Launch.setEmbedding(false);
    }

    private static boolean embeds(ExtensionContext context) {
        return AnnotationSupport.findAnnotation(context.getElement(), EmbeddedServers.class).map(EmbeddedServers::value)
                .orElseGet(() -> context.getParent().filter(EmbeddingExtension::embeds).isPresent());
    }
}
