// Asks for the body of this page at intervals and puts what has changed in the place of what was there.
"use strict";
const MARKED_MS = 8000;
const PERIOD_MS = location.pathname === "/history" ? 5000 : 1000;
const main = document.querySelector("main");
const lost = document.getElementById("lost");
let answered = new Date();
let seen = location.search;
let next = setTimeout(ask, PERIOD_MS);

/** What tells a part from those beside it, or nothing. */
function key(node) {
    return node.id || node.dataset?.column;
}

/** Shows that something has changed, unless something else was asked for. */
function mark(node) {
    if (seen !== location.search) {
        return;
    }
    node.animate([{background: "color-mix(in srgb, var(--warn) 45%, transparent)"}, {}], {duration: MARKED_MS, easing: "ease-in"});
}

/** Makes a part what another is, and leaves alone what is the same: what was opened, typed, selected or scrolled stays so. */
function renew(now, then) {
    if (now.isEqualNode(then)) {
        return;
    }
    if (now.nodeType !== Node.ELEMENT_NODE || now.nodeName !== then.nodeName) {
        now.replaceWith(then);
        return;
    }
    if (now.matches("tr[id] > td, li[id]") && now.textContent !== then.textContent) {
        mark(now);
    }
    now.getAttributeNames().filter(name => name !== "open" && !then.hasAttribute(name)).forEach(name => now.removeAttribute(name));
    then.getAttributeNames().filter(name => name !== "open" && now.getAttribute(name) !== then.getAttribute(name))
        .forEach(name => now.setAttribute(name, then.getAttribute(name)));
    const keys = new Set([...then.children].map(key));
    [...now.children].filter(child => key(child) && !keys.has(key(child))).forEach(child => child.remove());
    const before = new Map([...now.children].map(child => [key(child), child]));
    let place = now.firstChild;
    for (const child of [...then.childNodes]) {
        const old = key(child) ? before.get(key(child)) : place && !key(place) && place;
        if (!old) {
            now.insertBefore(child, place);
            if (child.matches?.("tbody > tr[id], tr[id] > td") && child.textContent) {
                mark(child);
            }
            continue;
        }
        if (old === place) {
            place = place.nextSibling;
        } else {
            now.insertBefore(old, place);
        }
        renew(old, child);
    }
    while (place) {
        const gone = place;
        place = place.nextSibling;
        gone.remove();
    }
}

async function ask() {
    const asked = location.search;
    let trouble = "";
    try {
        const address = new URL(location.pathname + asked, location.origin);
        address.searchParams.set("part", "1");
        const answer = await fetch(address, {signal: AbortSignal.timeout(5000)});
        const text = await answer.text();
        if (asked !== location.search) {
            return; // Something else has been asked for since.
        }
        if (answer.ok) {
            const part = document.createElement("main");
            part.innerHTML = text;
            renew(main, part);
            seen = asked;
            answered = new Date();
        } else {
            trouble = `This server has returned “${text.trim()}”`;
        }
    } catch (unreachable) {
        trouble = "No response from this server";
    }
    lost.querySelector("span").textContent = trouble;
    lost.querySelector("b").textContent = answered.toISOString().slice(11, 19) + " UTC";
    lost.hidden = !trouble;
    main.classList.toggle("old", !lost.hidden);
    clearTimeout(next);
    next = setTimeout(ask, PERIOD_MS);
}

// What a form asks for is shown at once, and stands in the address.
document.addEventListener("input", event => {
    const wanted = new URLSearchParams(new FormData(event.target.form));
    if (event.target.name !== "column" && !new URLSearchParams(location.search).has("column")) {
        wanted.delete("column");
    }
    history.replaceState(null, "", "?" + wanted);
    ask();
});

// A drag over the bars of the activity chart selects their range.
let firstBar = null;
function barsUpTo(event) {
    const bars = [...document.querySelectorAll("#activity a")];
    const ends = [bars.indexOf(firstBar), bars.indexOf(event.target.closest("a"))];
    const chosen = ends.includes(-1) ? [] : bars.slice(Math.min(...ends), Math.max(...ends) + 1);
    bars.forEach(bar => bar.classList.toggle("chosen", chosen.includes(bar)));
    return chosen.map(bar => new URL(bar.getAttribute("href"), location.href));
}
document.addEventListener("mousedown", event => {
    firstBar = event.target.closest("#activity a");
    if (firstBar) {
        event.preventDefault();
    }
});
document.addEventListener("mouseover", barsUpTo);
document.addEventListener("mouseup", event => {
    const addresses = barsUpTo(event);
    firstBar = null;
    if (addresses.length > 1) {
        addresses[0].searchParams.set("until", addresses.at(-1).searchParams.get("until"));
        location.search = addresses[0].search;
    }
});

document.addEventListener("click", event => {
    if (event.target.matches(".copy")) {
        navigator.clipboard.writeText(event.target.previousElementSibling.textContent).then(() => event.target.textContent = "Copied");
    }
});
