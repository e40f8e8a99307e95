"use strict";
// This script is part of an XML page, so it must not contain the two characters that begin markup there.
(function () {
  var pad = function (number) { return String(number).padStart(2, "0"); };
  var words = function (ms, bar) {
    var t = new Date(ms + 1000 * Number(bar.dataset.offset));
    return t.getUTCFullYear() + "-" + pad(t.getUTCMonth() + 1) + "-" + pad(t.getUTCDate())
      + " " + pad(t.getUTCHours()) + ":" + pad(t.getUTCMinutes()) + ":" + pad(t.getUTCSeconds()) + bar.dataset.zone;
  };
  // Rounds the moment to the time that one pixel stands for.
  var round = function (ms, pixel) {
    var steps = [86400000, 21600000, 3600000, 900000, 300000, 60000, 15000, 5000, 1000];
    var step = steps.find(function (one) { return pixel >= one / 2; });
    return step ? Math.round(ms / step) * step : Math.floor(ms / 1000) * 1000;
  };
  var held = null;

  // A browser may break a line after any hyphen. With each word in a box, it breaks a command between its words.
  function write(code, command) {
    code.textContent = "";
    command.split(/( +)/).forEach(function (word) {
      var box = document.createElement("span");
      box.textContent = word;
      code.append(word.trim() ? box : word);
    });
  }

  function show(figure, what, command) {
    figure.querySelector(".what").textContent = what;
    write(figure.querySelector(".readout code"), command);
  }

  function point(event) {
    var figure = event.target.closest("figure");
    if (!figure) return;
    if (event.type === "click") held = held === figure ? null : figure;
    else if (held === figure) return;
    var mark = event.target.closest(".mark");
    var bar = event.target.closest(".touch");
    var cursor = event.target.closest("svg") ? event.target.closest("svg").querySelector(".cursor") : null;
    if (mark) {
      show(figure, mark.dataset.detail, mark.dataset.command);
    } else if (bar) {
      var box = bar.getBoundingClientRect();
      var from = Number(bar.dataset.from), until = Number(bar.dataset.until);
      var part = Math.min(1, Math.max(0, (event.clientX - box.left) / box.width));
      var moment = round(from + part * (until - from), (until - from) / box.width);
      var last = moment >= until || part > 0.995;
      if (from > moment) moment = Math.ceil(from / 1000) * 1000;
      if (moment >= until) last = true;
      show(figure, words(last ? until : moment, bar) + ", " + bar.dataset.what,
        last ? bar.dataset.last : bar.dataset.before + words(moment, bar) + bar.dataset.after);
      var x = bar.x.baseVal.value + part * bar.width.baseVal.value;
      cursor.setAttribute("x1", x);
      cursor.setAttribute("x2", x);
      cursor.style.visibility = "visible";
    }
  }
  ["pointermove", "click"].forEach(function (type) { document.addEventListener(type, point); });

  function begin() {
    document.querySelectorAll("code").forEach(function (code) { write(code, code.textContent); });
    // The text is in the line below the picture. A tooltip in the picture would only hide other marks.
    document.querySelectorAll("svg title").forEach(function (title) { title.remove(); });
  }
  begin();

  if (document.body.className !== "live") return;

  var PAUSE = 15000, SHORT_PAUSE = 3000, PATIENCE = 10000, OUT_OF_DATE = 60000;
  var loaded = Date.now(), asked = loaded, asking = false, failed = false, title = document.title;

  // PageTime.distance has the same rule.
  function distance(ms) {
    var s = Math.floor(Math.abs(ms) / 1000);
    if (2 > s) return "just now";
    var length = 120 > s ? s + " seconds" : 7200 > s ? Math.floor(s / 60) + " minutes"
      : 172800 > s ? Math.floor(s / 3600) + " hours" : Math.floor(s / 86400) + " days";
    return ms > 0 ? length + " ago" : "in " + length;
  }

  function age() {
    var elapsed = Date.now() - loaded;
    document.querySelectorAll("time[data-age]").forEach(function (time) {
      var text = distance(Number(time.dataset.age) + elapsed);
      if (time.textContent !== text) time.textContent = text;
    });
    var away = failed || Math.abs(elapsed) > OUT_OF_DATE;
    document.body.classList.toggle("away", away);
    document.title = away ? "Out of date - Tidemark" : title;
  }

  // Returns a name by which the same element is found in the next page.
  function place(element) {
    var part = element.closest("[id]") || document.body;
    return part.id + " " + element.localName + " " + Array.from(part.querySelectorAll(element.localName)).indexOf(element);
  }

  // The reader keeps what is unfolded, the focus, and the line that a click has kept.
  function replace(page) {
    var main = document.querySelector("main"), next = page.querySelector("main");
    var open = Array.from(main.querySelectorAll("details[open]"), place);
    var focus = place(document.activeElement), kept = held ? place(held) : null, old = held, y = scrollY;
    next.querySelectorAll("details").forEach(function (one) { one.open = open.includes(place(one)); });
    main.replaceWith(next);
    next.querySelectorAll("summary").forEach(function (one) { if (place(one) === focus) one.focus({ preventScroll: true }); });
    held = Array.from(next.querySelectorAll("figure")).find(function (one) { return place(one) === kept; }) || null;
    if (held) show(held, old.querySelector(".what").textContent, old.querySelector(".readout code").textContent);
    scrollTo(scrollX, y);
    begin();
    title = page.title;
  }

  function reload() {
    asked = Date.now();
    asking = true;
    fetch(location.href, { signal: AbortSignal.timeout(PATIENCE) }).then(function (answer) {
      if (!answer.ok) throw new Error(answer.statusText);
      return answer.text();
    }).then(function (text) {
      replace(new DOMParser().parseFromString(text, "text/html"));
      loaded = Date.now();
      failed = false;
    }).catch(function () { failed = true; }).finally(function () { asking = false; age(); });
  }

  function tick() {
    // A reload would end a selection, so a reader who copies a command gets more time.
    var pause = String(getSelection()) ? 3 * PAUSE : failed || document.querySelector(".unfinished") ? SHORT_PAUSE : PAUSE;
    if (!(asking || document.hidden || pause > Math.abs(Date.now() - asked))) reload();
    age();
  }
  setInterval(tick, 1000);
  document.addEventListener("visibilitychange", tick);
})();
