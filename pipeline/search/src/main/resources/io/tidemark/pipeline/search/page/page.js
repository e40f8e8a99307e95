"use strict";
// This script is part of an XML page, so it must not contain the two characters that begin markup there.
(function () {
  var pad = function (number) { return String(number).padStart(2, "0"); };
  var words = function (ms) {
    var t = new Date(ms);
    return t.getUTCFullYear() + "-" + pad(t.getUTCMonth() + 1) + "-" + pad(t.getUTCDate())
      + " " + pad(t.getUTCHours()) + ":" + pad(t.getUTCMinutes()) + ":" + pad(t.getUTCSeconds());
  };
  // Rounds the moment to the time that one pixel stands for.
  var round = function (ms, pixel) {
    var steps = [86400000, 21600000, 3600000, 900000, 300000, 60000, 15000, 5000, 1000];
    var step = steps.find(function (one) { return pixel >= one / 2; });
    return step ? Math.round(ms / step) * step : Math.floor(ms / 1000) * 1000;
  };
  var held = null;

  function show(figure, what, command) {
    figure.querySelector(".what").textContent = what;
    figure.querySelector(".readout code").textContent = command;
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
      show(figure, words(last ? until : moment) + " UTC, " + bar.dataset.what,
        last ? bar.dataset.last : bar.dataset.before + words(moment) + "Z" + bar.dataset.after);
      var x = bar.x.baseVal.value + part * bar.width.baseVal.value;
      cursor.setAttribute("x1", x);
      cursor.setAttribute("x2", x);
      cursor.style.visibility = "visible";
    }
  }
  ["pointermove", "click"].forEach(function (type) { document.addEventListener(type, point); });

  // The text is in the line below the picture. A tooltip in the picture would only hide other marks.
  function begin() {
    document.querySelectorAll("svg title").forEach(function (title) { title.remove(); });
  }
  begin();

  if (document.body.className === "live") {
    setInterval(function () {
      if (held || document.hidden || String(getSelection())) return;
      fetch(location.href).then(function (answer) { return answer.ok ? answer.text() : null; }).then(function (text) {
        if (!text) return;
        var next = new DOMParser().parseFromString(text, "text/html").querySelector("main");
        document.querySelector("main").replaceWith(next);
        begin();
      }).catch(function () { document.body.classList.add("away"); });
    }, 15000);
  }
})();
