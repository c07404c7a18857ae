# Selects the slow tests that changed paths affect. CONTRIBUTING.md gives the rules.
#
#   awk [-v check=1] -f select.awk MAP -      in the root of the checkout
#
# Each input line is "file PATH", for every file of the checkout, or "changed PATH". With check=1,
# every file counts as changed, and the map's own faults are reported. The output's lines are:
#
#   test    CLASS MODULE SOURCE REASON    a class with slow tests to run
#   step    TEXT                          a further step
#   remedy  NAME TEXT                     advice for a class whose tests are skipped
#   idle    PATH                          a changed path that no rule or test names
#   error   TEXT
#
# Tabs separate the fields. This is POSIX awk, because Debian's is mawk.

BEGIN { OFS = "\t" }

NR == FNR {
  map = FILENAME
  read_map_line()
  next
}
$1 == "file" { files[substr($0, 6)] }
$1 == "changed" { named[substr($0, 9)] }

END {
  read_test_sources()
  expand_changes()
  apply_rules()
  select_own_tests()
  if (check) check_map()
  else select_users()
  report()
}

function read_map_line(    i, text) {
  if (NF == 0 || $1 ~ /^#/) return
  text = $0
  sub(/^[^ ]+ +/, "", text)
  if (/^\[.*\]$/) title[++rules] = substr($0, 2, length($0) - 2)
  else if (!rules || NF < 2) print "error", map ":" FNR ": expected [TITLE], or a keyword and its value below one"
  else if ($1 == "paths") for (i = 2; i <= NF; i++) path_patterns[rules, $i] = FNR
  else if ($0 ~ /^tests +all$/) selects_all[rules]
  else if ($0 ~ /^tests +none$/) return
  else if ($1 == "tests") for (i = 2; i <= NF; i++) test_patterns[rules, $i] = FNR
  else if ($0 ~ /^module +no$/) without_module[rules]
  else if ($1 == "step") steps[rules] = steps[rules] "step\t" text "\n"
  else if ($1 == "remedy" || $1 == "instead") {
    sub(/^[^ ]+ +/, "", text)
    test_patterns[0, $2] = FNR # rule 0 never applies, but its names are checked
    if ($1 == "remedy") print "remedy", $2, text
    else instead[$2] = text
  } else print "error", map ":" FNR ": unknown keyword '" $1 "'; the top of that file lists the keywords"
}

function to_regex(pattern) {
  gsub(/[.+]/, "[&]", pattern)
  gsub(/\*/, "[^/]*", pattern)
  return "^" pattern (pattern ~ /\/$/ ? "" : "$")
}

function is_test_source(path) { return path ~ /(\/src\/(test|fixtures)|^testing)\/java\/.*\.java$/ && path !~ /^examples\// }

function is_main_source(path) { return path ~ /\/src\/main\// && path !~ /^examples\// }

function module_of(path) { return substr(path, 1, index(path, "/src/") - 1) }

function name_of(path) {
  sub(/.*\//, "", path)
  sub(/\.java$/, "", path)
  return path
}

function class_of(path) {
  sub(/.*\/src\/test\/java\//, "", path)
  sub(/\.java$/, "", path)
  gsub(/\//, ".", path)
  return path
}

# Fills name, slow, and users, which lists for a class name or a path the sources that mention it.
function read_test_sources(    path, line, grew, base) {
  for (path in files) if (is_test_source(path)) name[path] = name_of(path)
  for (path in name) {
    while ((getline line <path) > 0) {
      if (line ~ /^ *(\/\/|\/?\*)/) continue
      if (line ~ /Tag\((value *= *)?"slow"\)/) tagged[path]
      if (line ~ /^(public )?abstract class /) abstract[path]
      if (line ~ /^[a-z ]*(class .*)? extends [A-Z]/ && !(path in parent)) {
        match(line, / extends [A-Za-z0-9_]+/)
        parent[path] = substr(line, RSTART + 9, RLENGTH - 9)
      }
      if (!check) note_mentions(path, line)
    }
    close(path)
  }
  do { # subclasses inherit tags
    grew = 0
    for (path in parent)
      if (!(path in tagged))
        for (base in tagged)
          if (name[base] == parent[path] && sees(path, base)) {
            grew = tagged[path] = 1
            break
          }
  } while (grew)
  for (path in tagged) {
    if (path in abstract) continue
    if (path ~ /\/src\/test\/java\/.*Test\.java$/) slow[path]
    else print "error", path " has the tag 'slow', but is no test class: move the tag to a class named *Test"
  }
}

function note_mentions(path, line,    words, count) {
  if (match(line, /\.\.\/(design|docs|examples|testing)\/[A-Za-z0-9_.\/-]*[A-Za-z0-9]/))
    note_mention(path, substr(line, RSTART + 3, RLENGTH - 3))
  else if (match(line, /"[a-z\/-]+\.md"/)) # as ManualPage names a page
    note_mention(path, "docs/" substr(line, RSTART + 1, RLENGTH - 2))
  for (count = split(line, words, /[^A-Za-z0-9_]+/); count > 0; count--)
    if (words[count] ~ /^[A-Z][a-zA-Z]/) note_mention(path, words[count])
}

function note_mention(path, word) {
  if (last_user[word] == path) return
  last_user[word] = path
  users[word] = users[word] "\n" path
}

function sees(user, source) { return source !~ /\/src\/test\// || module_of(user) == module_of(source) }

# A directory stands for its files, and a module's POM for the module's main sources.
function expand_changes(    path, prefix, file, found) {
  if (check) for (path in files) changed[path]
  for (path in named) {
    prefix = path == "." ? "" : path "/"
    sub(/\/pom\.xml\/$/, "/src/main/", prefix)
    found = 0
    if (!(path in files) || path ~ /\/pom\.xml$/)
      for (file in files) if (substr(file, 1, length(prefix)) == prefix) found = changed[file] = 1
    if (!found) changed[path]
  }
}

function select(source, reason) {
  if (source in slow && !(source in selected)) selected[source] = reason
}

function apply_rules(    key, part, regex, path, short, rule, source) {
  for (path in changed) {
    short[path] = path
    if (is_main_source(path)) sub(/^.*\/src\/main\/java\/io\/weft\//, "~/", short[path])
  }
  for (key in path_patterns) {
    split(key, part, SUBSEP)
    regex = to_regex(part[2])
    for (path in changed)
      if ((part[2] ~ /^~/ ? short[path] : path) ~ regex) {
        matched[key] = covered[path] = 1
        if (!check || !(path in name)) applies[part[1]] # a test that only tests select is not covered
        if (part[1] in without_module) detached[path]
      }
  }
  for (key in test_patterns) {
    split(key, part, SUBSEP)
    regex = to_regex(part[2])
    for (source in name)
      if (name[source] ~ regex) {
        exists[key]
        if (part[1] in applies) select(source, title[part[1]])
      }
  }
  for (rule in applies) {
    printf "%s", steps[rule]
    # In the check, this rule would hide every test that the map lacks.
    if (rule in selects_all && !check) for (source in slow) select(source, title[rule])
  }
  for (path in changed)
    if (is_main_source(path) && path in files && !(path in covered))
      print "error", "no rule of " map " covers " path ": add it to a rule's paths"
}

# The acceptance tests exercise other modules than their own, so only rules select them.
function select_own_tests(    path, modules, source) {
  for (path in changed)
    if (path ~ /\/src\/(main|test\/resources)\// && !(path in detached)) modules[module_of(path)] = covered[path] = 1
  for (source in slow)
    if (module_of(source) in modules && source !~ /\/acceptance\//) select(source, "Module " module_of(source))
}

function select_users(    path, prefix) {
  for (path in changed) {
    if (is_test_source(path)) {
      covered[path]
      visit(path, path)
    }
    prefix = path
    do if (index(prefix, "/") && visit_users(prefix, "", path)) covered[path]
    while (sub(/\/[^\/]*$/, "", prefix))
  }
}

function visit(source, reason) {
  if (source in visited) return
  visited[source]
  select(source, reason)
  visit_users(name_of(source), source, reason)
}

function visit_users(word, source, reason,    list, count, i) {
  count = split(users[word], list, "\n")
  for (i = 2; i <= count; i++) if (sees(list[i], source)) visit(list[i], reason)
  return count > 0
}

function check_map(    key, part, source) {
  for (key in path_patterns)
    if (!(key in matched) && split(key, part, SUBSEP))
      print "error", map ":" path_patterns[key] ": no file matches " part[2] "; correct or remove it"
  for (key in test_patterns)
    if (!(key in exists) && split(key, part, SUBSEP))
      print "error", map ":" test_patterns[key] ": no test class matches " part[2] "; correct or remove it"
  for (source in slow)
    if (!(source in selected)) print "error", "no path selects " source ": add it to a rule's tests in " map
}

function report(    source, path) {
  for (source in selected)
    if (name[source] in instead) print "step", instead[name[source]]
    else print "test", class_of(source), module_of(source), source, selected[source]
  for (path in changed) if (!(path in covered)) print "idle", path
}
