// The search takes a leading hyphen for "not", and would find nothing for an option such as --delta.
document.querySelector(".md-search__input").addEventListener("input", ({ target }) => {
  target.value = target.value.replace(/(^|\s)-+/g, "$1");
});
