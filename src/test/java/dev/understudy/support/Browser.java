package dev.understudy.support;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A real browser without a window (Debian's Chromium), led by its own debugging protocol. */
public final class Browser implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Pattern LISTENING = Pattern.compile("DevTools listening on ws://([0-9.:]+)/");

    private final Program.Running process;
    private final HttpClient client = HttpClient.newHttpClient();
    private final WebSocket socket;
    private final AtomicInteger ids = new AtomicInteger();
    private final Map<Integer, CompletableFuture<JsonNode>> answers = new ConcurrentHashMap<>();

    public Browser(Path directory) {
        process = Program.of("chromium-headless-shell", "--no-sandbox", "--disable-gpu", "--remote-debugging-port=0",
                "--user-data-dir=" + directory.resolve("browser"), "about:blank").start();
        Waiting.until(LIMIT, () -> LISTENING.matcher(process.errSoFar()).find(), process::errSoFar);
        Matcher listening = LISTENING.matcher(process.errSoFar());
        listening.find();
        socket = client.newWebSocketBuilder().buildAsync(URI.create(page(listening.group(1))), new Listener()).join();
        call("Page.enable", Json.NODES.objectNode());
    }

    /** The browser listens before it has opened its first page. */
    private String page(String address) {
        HttpRequest list = HttpRequest.newBuilder(URI.create("http://" + address + "/json/list")).build();
        String[] page = new String[1];
        Waiting.until(LIMIT, () -> {
            page[0] = Json.parse(client.send(list, HttpResponse.BodyHandlers.ofString()).body()).at("/0/webSocketDebuggerUrl").textValue();
            return page[0] != null;
        }, process::errSoFar);
        return page[0];
    }

    private final class Listener implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
            text.append(part);
            if (last) {
                JsonNode message = Json.parse(text.toString());
                text.setLength(0);
                if (message.has("id")) {
                    answers.remove(message.get("id").asInt()).complete(message);
                }
            }
            from.request(1);
            return null;
        }
    }

    private JsonNode call(String method, ObjectNode parameters) {
        JsonNode result = tryCall(method, parameters);
        if (result == null) {
            throw new AssertionError(method + " " + parameters + " was refused");
        }
        return result;
    }

    /** The same; null when it is refused. */
    private JsonNode tryCall(String method, ObjectNode parameters) {
        int id = ids.incrementAndGet();
        CompletableFuture<JsonNode> answer = new CompletableFuture<>();
        answers.put(id, answer);
        ObjectNode message = Json.NODES.objectNode().put("id", id).put("method", method);
        message.set("params", parameters);
        socket.sendText(message.toString(), true).join();
        return answer.orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join().get("result");
    }

    /** Returns when the page has its styles and its script. */
    public void open(String address) {
        ask("window.isLeft = true");
        call("Page.navigate", Json.NODES.objectNode().put("url", address));
        awaitNextPage();
    }

    /** Clicks the link that an expression gives, and returns when its page has loaded. */
    public void follow(String link) {
        ask("window.isLeft = true, " + link + ".click()");
        awaitNextPage();
    }

    private void awaitNextPage() {
        await("!window.isLeft && document.readyState == 'complete'");
    }

    /** The value of an expression in the page, as text. */
    public String ask(String expression) {
        return call("Runtime.evaluate", asText(expression)).at("/result/value").asText();
    }

    private static ObjectNode asText(String expression) {
        return Json.NODES.objectNode().put("expression", "String(" + expression + ")");
    }

    /** Returns when an expression is true in the page. The browser refuses one that a navigation interrupts. */
    public void await(String expression) {
        Waiting.until(LIMIT, () -> {
            JsonNode answer = tryCall("Runtime.evaluate", asText(expression));
            return answer != null && answer.at("/result/value").asText().equals("true");
        }, () -> expression + " is not so in: " + ask("document.body.innerText"));
    }

    /** Takes a picture of the whole page in a window of that width. */
    public void photograph(int width, int height, boolean isDark, Path to) {
        ObjectNode feature = Json.NODES.objectNode().put("name", "prefers-color-scheme").put("value", isDark ? "dark" : "light");
        call("Emulation.setEmulatedMedia", (ObjectNode) Json.NODES.objectNode().set("features", Json.array(feature)));
        call("Emulation.setDeviceMetricsOverride", Json.NODES.objectNode().put("width", width).put("height", height).put("deviceScaleFactor", 1)
                .put("mobile", width < 600));
        // On a busy machine the browser refuses until it has drawn the page in its new size.
        JsonNode[] picture = new JsonNode[1];
        Waiting.until(LIMIT, () -> {
            picture[0] = tryCall("Page.captureScreenshot", Json.NODES.objectNode().put("captureBeyondViewport", true));
            return picture[0] != null;
        }, () -> "no picture of " + to);
        try {
            Files.write(to, Base64.getDecoder().decode(picture[0].get("data").asText()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        // The program that was started is a script, which does not hand on a signal; and some of its processes write to their directory when it has ended.
        List<ProcessHandle> processes = process.process().descendants().toList();
        call("Browser.close", Json.NODES.objectNode());
        socket.abort();
        client.shutdownNow();
        Waiting.until(LIMIT, () -> processes.stream().noneMatch(ProcessHandle::isAlive), () -> "the browser does not end: " + processes);
        process.close();
    }
}
