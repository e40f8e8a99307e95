PERFORM set_config('default_table_access_method',
    CASE WHEN @ENCRYPTED@ OR current_setting('tidemark.encrypts')::boolean THEN 'tde_heap' ELSE 'heap' END, true);

-- The tables as they were before the transaction. The last column is filled in below.
CREATE TEMP TABLE tidemark_table (
    name text, id oid, row_type oid, copy text, is_rewritten boolean, may_have_new_keys boolean, added smallint[], relation regclass);

-- Their dropped and altered columns, and those of the key, which have an equality. The columns after "sequences" say how they are today.
-- A column "is_own" if no later work has altered it. "stage" has the values that an altered column is to get.
CREATE TEMP TABLE tidemark_column (
    tab text, number smallint, name name, state text, equality text, type text, collated text, by_default text, is_required boolean,
    generated text, identity text, sequences text,
    today name, today_type text, today_default text, is_retyped boolean, is_own boolean, is_computed boolean, stage text);

CREATE TEMP TABLE tidemark_facts (tab text, name name, facts text);

-- What belongs to the columns, in the order in which it can be made. An object "is_lost" if it went with a dropped column.
CREATE TEMP TABLE tidemark_object (
    description text, make text, remove text, is_lost boolean, type text, names text[], args text[]);
CREATE TEMP TABLE tidemark_removed (description text);

-- Runs a statement on the user's tables, whose indexes and constraints may need the user's search path. Returns its count of rows.
CREATE FUNCTION pg_temp.tidemark_execute(statement text) RETURNS bigint LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    done bigint;
BEGIN
    PERFORM set_config('search_path', 'pg_catalog, ' || current_setting('tidemark.search_path'), true);
    EXECUTE statement;
    GET DIAGNOSTICS done = ROW_COUNT;
    RETURN done;
END $$;

-- Runs a statement that may fail because of later work, and only warns then. Lack of memory is no reason to go without an object.
CREATE FUNCTION pg_temp.tidemark_try(description text, statement text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_temp.tidemark_execute(statement);
EXCEPTION WHEN insufficient_resources THEN
    RAISE;
WHEN OTHERS THEN
    IF SQLSTATE IN ('23514', '23503') AND strpos(statement, '/* validity */') > 0 THEN
        PERFORM pg_temp.tidemark_execute(replace(statement, '/* validity */', ' NOT VALID'));
        RAISE WARNING '% is back as NOT VALID, because some rows violate it', description;
    ELSE
        RAISE WARNING '% is not brought back: %', description, CASE WHEN SQLSTATE LIKE '22%' THEN 'it fails on a value' ELSE SQLERRM END
            USING DETAIL = statement;
    END IF;
END $$;

CREATE FUNCTION pg_temp.tidemark_find(o pg_temp.tidemark_object) RETURNS oid LANGUAGE plpgsql AS $$
BEGIN
    RETURN (pg_get_object_address(o.type, o.names, o.args)).objid;
EXCEPTION WHEN syntax_error_or_access_rule_violation OR invalid_schema_name THEN
    RETURN NULL;
END $$;

CREATE FUNCTION pg_temp.tidemark_require_free(relation regclass, wanted name) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    IF EXISTS (SELECT FROM pg_attribute WHERE attrelid = relation AND attname = wanted) THEN
        RAISE '% has another column % now', relation, quote_ident(wanted) USING HINT = format(
            'Keep it under another name, and run the command again: ALTER TABLE %s RENAME %I TO %I', relation, wanted, wanted || '_later');
    END IF;
END $$;

-- Locks today's table, and finds its columns. They keep their numbers, unless the table was made anew.
CREATE FUNCTION pg_temp.tidemark_survey(t pg_temp.tidemark_table) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    same constant regclass := (SELECT oid FROM pg_class WHERE oid = t.id AND reltype = t.row_type);
    missing text;
BEGIN
    IF same::text <> t.name THEN
        RAISE '% is called % now', t.name, same USING HINT = 'Give it its old name and schema, and run the command again.';
    END IF;
    IF t.may_have_new_keys AND current_setting('tidemark.keys_are_old', true) IS DISTINCT FROM 'on' THEN
        RAISE 'the transaction may have updated keys of %, so rows could get the values of other rows', t.name USING HINT = format(
            'If it has, set them back first: tidemark extract --undo --xid @XID@ --table %s --column ''*''. Then put "SET tidemark.keys_are_old = on;" before CALL.', t.name);
    END IF;
    EXECUTE format('LOCK TABLE %s IN ACCESS EXCLUSIVE MODE', t.name);
    UPDATE pg_temp.tidemark_table SET relation = t.name::regclass WHERE name = t.name;
    UPDATE pg_temp.tidemark_column c
    SET today = attname, today_type = format_type(atttypid, atttypmod), today_default = pg_get_expr(adbin, adrelid), is_own = a.xmin = ANY (@XIDS@),
        is_retyped = c.type || c.collated <> concat(format_type(atttypid, atttypmod), ' COLLATE ' || nullif(attcollation, typcollation)::regcollation),
        is_computed = attgenerated <> '' OR c.generated IS NOT NULL
    FROM pg_attribute a JOIN pg_type y ON y.oid = atttypid LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
    WHERE c.tab = t.name AND attrelid = t.name::regclass AND NOT attisdropped AND c.state IS DISTINCT FROM 'dropped'
        AND CASE WHEN same IS NULL THEN attname = c.name ELSE attnum = c.number END;
    missing := string_agg(quote_ident(name), ', ') FROM pg_temp.tidemark_column WHERE tab = t.name AND equality IS NOT NULL AND today IS NULL;
    IF missing IS NOT NULL THEN
        RAISE '% has lost the column % of its key, so its rows cannot be matched', t.name, missing;
    END IF;
    missing := string_agg(DISTINCT type, ', ') FROM pg_temp.tidemark_column
        WHERE tab = t.name AND (state = 'dropped' OR state = 'altered' AND is_own) AND to_regtype(type) IS NULL;
    IF missing IS NOT NULL THEN
        RAISE 'the columns of % need the type %, which is gone', t.name, missing USING HINT = 'Create the type, and run the command again.';
    END IF;
END $$;

-- Two columns may have swapped their names, so each gets a spare one first.
CREATE FUNCTION pg_temp.tidemark_rename(t pg_temp.tidemark_table) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    renamed constant pg_temp.tidemark_column[] := ARRAY(
        SELECT k FROM pg_temp.tidemark_column k WHERE tab = t.name AND state = 'altered' AND is_own AND today <> name);
    c pg_temp.tidemark_column;
BEGIN
    FOREACH c IN ARRAY renamed LOOP
        EXECUTE format('ALTER TABLE %s RENAME %I TO %I', t.relation, c.today, 'tidemark ' || c.number);
    END LOOP;
    FOREACH c IN ARRAY renamed LOOP
        PERFORM pg_temp.tidemark_require_free(t.relation, c.name);
        EXECUTE format('ALTER TABLE %s RENAME %I TO %I', t.relation, 'tidemark ' || c.number, c.name);
        UPDATE pg_temp.tidemark_column SET today = name WHERE (tab, number) = (c.tab, c.number);
        RAISE NOTICE 'column %.% has its old name % again', t.name, quote_ident(c.today), quote_ident(c.name);
    END LOOP;
END $$;

-- Returns an expression of one type as another. Without a cast between them, it goes through text.
CREATE FUNCTION pg_temp.tidemark_cast(expression text, source text, target text) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('PREPARE tidemark_cast (%s) AS SELECT $1::%s; DEALLOCATE tidemark_cast', source, target);
    RETURN format('(%s)::%s', expression, target);
EXCEPTION WHEN syntax_error_or_access_rule_violation THEN
    RETURN format('(%s)::text::%s', expression, target);
END $$;

-- Returns the condition that joins today's table t with its copy "was". A join through the copy's index needs no memory, however large the
-- tables are. So this turns the other joins off for the rest of the calling function, unless the key has another type now.
CREATE FUNCTION pg_temp.tidemark_matching(t pg_temp.tidemark_table) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    PERFORM set_config('enable_hashjoin', bool_or(is_retyped)::text, true), set_config('enable_mergejoin', bool_or(is_retyped)::text, true)
    FROM pg_temp.tidemark_column WHERE tab = t.name AND equality IS NOT NULL;
    RETURN string_agg(CASE WHEN is_retyped THEN format('t.%I = %s', today, pg_temp.tidemark_cast(format('was.%I', name), type, today_type))
        ELSE format('t.%I %s was.%I', today, equality, name) END, ' AND ') FROM pg_temp.tidemark_column WHERE tab = t.name AND equality IS NOT NULL;
END $$;

CREATE FUNCTION pg_temp.tidemark_count(rows text) RETURNS bigint LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    counted bigint;
BEGIN
    PERFORM set_config('search_path', 'pg_catalog, ' || current_setting('tidemark.search_path'), true);
    EXECUTE 'SELECT pg_catalog.count(*) FROM ' OPERATOR(pg_catalog.||) rows INTO counted;
    RETURN counted;
EXCEPTION WHEN data_exception OR integrity_constraint_violation THEN
    -- A value cannot be converted.
    RETURN NULL;
END $$;

CREATE FUNCTION pg_temp.tidemark_differs(one text, other text, type text) RETURNS text LANGUAGE sql AS $$
    SELECT format(CASE type WHEN 'numeric' THEN '%s IS DISTINCT FROM %s' ELSE '(%s)::text COLLATE "C" IS DISTINCT FROM (%s)::text COLLATE "C"' END, one, other)
$$;

-- Decides which value each row is to have in an altered column, and puts it into a stage.
-- A row gets its old value if the transaction was the last to write it. If the transaction has only cast the values, so does a row
-- that still has the result of that cast. All other rows are later work, and keep today's value.
CREATE FUNCTION pg_temp.tidemark_decide(t pg_temp.tidemark_table, c pg_temp.tidemark_column) RETURNS void
LANGUAGE plpgsql SET enable_hashjoin = on SET enable_mergejoin = on SET timezone FROM CURRENT AS $$
DECLARE
    named constant text := format('%s.%I', t.name, c.today);
    joined constant text := format('%s t LEFT JOIN %s was ON %s WHERE ', t.name, t.copy, pg_temp.tidemark_matching(t));
    own constant text := $x$t.xmin = ANY (@XIDS@)$x$;
    old constant text := format('was.%I::%s', c.name, c.type);
    present constant text := format('t.%I', c.today);
    own_rows constant bigint := pg_temp.tidemark_count(format('%s t WHERE %s', t.name, own));
    staged constant text := format('pg_temp.tidemark_stage_%s_%s', t.id, c.number);
    back text; is_changed text; takes_old text; unfit text; keys text; is_cast boolean; kept bigint;
BEGIN
    IF c.is_retyped AND NOT (c.is_own OR t.is_rewritten AND own_rows > 0 AND to_regtype(c.type) IS NOT NULL) THEN
        RAISE WARNING 'later work has altered column % too, so it keeps its type and its values. The old ones are in %', named, t.copy;
        RETURN;
    END IF;
    -- Only in UTC does a time gain or lose its zone without a rewrite.
    PERFORM set_config('timezone', 'UTC', true) WHERE NOT t.is_rewritten;
    back := pg_temp.tidemark_cast(present, c.today_type, c.type);
    is_changed := pg_temp.tidemark_differs(present, pg_temp.tidemark_cast(old, c.type, c.today_type), c.today_type);
    is_cast := coalesce(pg_temp.tidemark_count(format('%s was.ctid IS NOT NULL AND CASE WHEN %s THEN %s END', joined, own, is_changed)) = 0, false);
    IF is_cast AND NOT c.is_retyped THEN
        kept := pg_temp.tidemark_count(format('%s CASE WHEN was.ctid IS NOT NULL THEN %s END', joined, is_changed));
        IF kept > 0 THEN
            RAISE NOTICE 'rows that keep today''s value in %, because later work has written them: %', named, kept
                USING HINT = 'If the transaction has updated them too, tidemark extract --undo with --column sets that back.';
        END IF;
        RETURN;
    END IF;
    IF c.equality IS NOT NULL AND t.is_rewritten AND pg_temp.tidemark_count(joined || own || ' AND was.ctid IS NULL') IS DISTINCT FROM 0 THEN
        RAISE 'the transaction may have changed the values of the key %, so the rows cannot be matched', named;
    END IF;
    takes_old := format('CASE WHEN was.ctid IS NULL THEN false WHEN %s THEN true ELSE %s END', own,
        CASE WHEN is_cast THEN 'NOT ' || is_changed ELSE 'false' END);
    unfit := format('%s CASE WHEN NOT %s THEN %s END', joined, takes_old,
        pg_temp.tidemark_differs(present, pg_temp.tidemark_cast(back, c.type, c.today_type), c.today_type));
    kept := pg_temp.tidemark_count(unfit);
    IF kept IS DISTINCT FROM 0 THEN
        RAISE 'later work has written values into % that the old type % cannot hold (rows: %)', named, c.type, coalesce(kept::text, 'at least 1')
            USING HINT = format('Correct these rows, and run the command again. They are among: SELECT t.* FROM %s%s', joined,
                CASE WHEN kept IS NULL THEN 'NOT ' || takes_old ELSE substr(unfit, length(joined) + 1) END);
    END IF;
    kept := pg_temp.tidemark_count(format('%s CASE WHEN %s THEN false WHEN was.ctid IS NULL THEN %L AND num_nonnulls(%s) > 0 ELSE %s END',
        joined, takes_old, c.is_retyped, present, pg_temp.tidemark_differs(back, old, c.type)));
    -- If later work has written all rows, none shows what the transaction did.
    IF kept > 0 AND NOT (is_cast AND (own_rows > 0 OR NOT t.is_rewritten)) AND current_setting('tidemark.keep_later', true) IS DISTINCT FROM 'on' THEN
        RAISE 'the transaction may have computed new values for %, and later work has written rows that may build on them (rows: %)', named, kept
            USING HINT = format('To let these rows keep today''s value, put "SET tidemark.keep_later = on;" before CALL. You can then compare them with %s.', t.copy);
    ELSIF kept > 0 THEN
        RAISE WARNING 'rows that keep today''s value in %, because later work has written them: %', named, kept;
    END IF;
    kept := pg_temp.tidemark_count(format('%s CASE WHEN NOT %s AND %s THEN %s END', joined, own, takes_old, pg_temp.tidemark_differs(back, old, c.type)));
    IF kept > 0 THEN
        RAISE NOTICE 'rows that later work has written, but in which % still had the value that the transaction left: %', named, kept;
    END IF;
    keys := string_agg(format('t.%I AS k%s', today, number), ', ' ORDER BY number) FROM pg_temp.tidemark_column WHERE tab = t.name AND equality IS NOT NULL;
    keys := format('SELECT %s, CASE WHEN %s THEN %s ELSE %s END AS value FROM %s true', keys, takes_old, old, back, joined);
    PERFORM pg_temp.tidemark_execute(format('CREATE TEMP TABLE %1$s AS %2$s WITH NO DATA; ALTER TABLE %1$s ADD PRIMARY KEY (%3$s); INSERT INTO %1$s %2$s',
        staged, keys, string_agg('k' || number, ', ' ORDER BY number))) FROM pg_temp.tidemark_column WHERE tab = t.name AND equality IS NOT NULL;
    -- ALTER TABLE takes no query for the new values, but it takes a function.
    EXECUTE (SELECT format('CREATE FUNCTION %s_value(%s) RETURNS %s STABLE LANGUAGE sql RETURN (SELECT value FROM %1$s WHERE %4$s)', staged,
            string_agg(format('p%s %s', number, today_type), ', ' ORDER BY number), c.type,
            string_agg(format('k%s %s p%1$s', number, CASE WHEN is_retyped THEN '=' ELSE equality END), ' AND '))
        FROM pg_temp.tidemark_column WHERE tab = t.name AND equality IS NOT NULL);
    UPDATE pg_temp.tidemark_column SET stage = (
        SELECT format('%s_value(%s)', staged, string_agg(quote_ident(today), ', ' ORDER BY number))
        FROM pg_temp.tidemark_column WHERE tab = t.name AND equality IS NOT NULL) WHERE (tab, number) = (c.tab, c.number);
    RAISE NOTICE 'column % gets its old values back, as %', named, c.type;
END $$;

-- No type can change under a view, and a constraint may not fit the old type. So those go that the transaction has made in place of older ones.
CREATE FUNCTION pg_temp.tidemark_make_room() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    o pg_temp.tidemark_object; id oid;
BEGIN
    FOR o IN SELECT * FROM pg_temp.tidemark_object WHERE remove IS NOT NULL ORDER BY ctid DESC LOOP
        id := pg_temp.tidemark_find(o);
        CONTINUE WHEN NOT coalesce(CASE WHEN o.make IS NULL
            THEN (SELECT bool_and(c.xmin = ANY (@XIDS@) AND r.xmin = ANY (@XIDS@)) FROM pg_class c JOIN pg_rewrite r ON ev_class = c.oid WHERE c.oid = id)
            ELSE (SELECT xmin = ANY (@XIDS@) FROM pg_constraint WHERE oid = id) END, false);
        BEGIN
            EXECUTE o.remove;
            INSERT INTO pg_temp.tidemark_removed VALUES (o.description);
        EXCEPTION WHEN dependent_objects_still_exist THEN
            -- ALTER TABLE names the object if it is in the way.
        END;
    END LOOP;
END $$;

-- Triggers and rules have had their effect when the values were first written. Old rows need not meet a constraint that is NOT VALID.
CREATE FUNCTION pg_temp.tidemark_update(t pg_temp.tidemark_table, statement text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    firing record; unproven record; updated bigint;
BEGIN
    SELECT * INTO firing FROM (@FIRING@) statements;
    SELECT * INTO unproven FROM (@NOT_VALID@) statements;
    EXECUTE unproven.tidemark_drop || firing.tidemark_disable;
    updated := pg_temp.tidemark_execute(statement);
    PERFORM pg_temp.tidemark_execute('SET CONSTRAINTS ALL IMMEDIATE; ' || firing.tidemark_enable || unproven.tidemark_add);
    RETURN updated;
END $$;

-- Gives the altered columns their types, values and defaults. All types change in one statement, which writes the table once.
CREATE FUNCTION pg_temp.tidemark_alter(t pg_temp.tidemark_table) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    c pg_temp.tidemark_column; altering text; statement text;
BEGIN
    FOR c IN SELECT * FROM pg_temp.tidemark_column WHERE tab = t.name AND state = 'altered' AND is_own AND NOT is_computed LOOP
        altering := format('ALTER TABLE %s ALTER %I ', t.name, c.today);
        IF NOT c.is_required AND (SELECT attnotnull FROM pg_attribute WHERE attrelid = t.relation AND attname = c.today) THEN
            PERFORM pg_temp.tidemark_try(format('NULL in column %s.%I', t.name, c.today), altering || 'DROP NOT NULL');
        END IF;
        IF c.today_default IS NOT NULL AND (c.is_retyped OR c.by_default IS NULL) THEN
            EXECUTE altering || 'DROP DEFAULT';
        END IF;
    END LOOP;
    statement := string_agg(format('%I = %s', today, stage), ', ') || ' WHERE '
        || string_agg(pg_temp.tidemark_differs(quote_ident(today), stage, ''), ' OR ')
        FROM pg_temp.tidemark_column WHERE tab = t.name AND stage IS NOT NULL AND NOT is_retyped;
    IF statement IS NOT NULL THEN
        PERFORM pg_temp.tidemark_update(t, format('UPDATE %s SET %s', t.name, statement));
    END IF;
    statement := string_agg(format('ALTER %I TYPE %s%s USING %s', today, type, collated, stage), ', ')
        FROM pg_temp.tidemark_column WHERE tab = t.name AND stage IS NOT NULL AND is_retyped;
    IF statement IS NOT NULL THEN
        PERFORM pg_temp.tidemark_execute(format('ALTER TABLE %s %s', t.name, statement));
    END IF;
    PERFORM pg_temp.tidemark_try(format('the default of column %s.%I', t.name, today), format('ALTER TABLE %s ALTER %I SET DEFAULT %s', t.name, today, by_default))
    FROM pg_temp.tidemark_column WHERE tab = t.name AND state = 'altered' AND is_own AND NOT is_computed AND by_default IS NOT NULL
        AND (is_retyped OR by_default IS DISTINCT FROM today_default);
    UPDATE pg_temp.tidemark_column SET is_retyped = false WHERE tab = t.name AND stage IS NOT NULL;
END $$;

-- Adds the dropped columns. Rows that the copy does not have get the default.
CREATE FUNCTION pg_temp.tidemark_add(t pg_temp.tidemark_table) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    c pg_temp.tidemark_column; adding text;
BEGIN
    FOR c IN SELECT * FROM pg_temp.tidemark_column WHERE tab = t.name AND state = 'dropped' ORDER BY number LOOP
        PERFORM pg_temp.tidemark_require_free(t.relation, c.name);
        CONTINUE WHEN c.generated IS NOT NULL;
        EXECUTE coalesce(c.sequences, '');
        adding := format('ALTER TABLE %s ADD COLUMN %I %s%s ', t.name, c.name, c.type, c.collated);
        BEGIN
            PERFORM pg_temp.tidemark_execute(adding || coalesce(c.identity, 'DEFAULT (' || c.by_default || ')', ''));
        EXCEPTION WHEN undefined_function OR undefined_table OR undefined_object THEN
            PERFORM pg_temp.tidemark_execute(adding);
        WHEN not_null_violation OR check_violation THEN
            -- A domain refuses NULL, so the column gets its type only with its values.
            EXECUTE format('ALTER TABLE %s ADD COLUMN %I text', t.name, c.name);
            UPDATE pg_temp.tidemark_column SET today_type = 'text' WHERE (tab, number) = (c.tab, c.number);
        END;
    END LOOP;
END $$;

CREATE FUNCTION pg_temp.tidemark_fill(t pg_temp.tidemark_table) RETURNS void LANGUAGE plpgsql SET enable_hashjoin = on SET enable_mergejoin = on AS $$
DECLARE
    assignments text; names text; filled bigint;
BEGIN
    SELECT string_agg(format('%I = was.%1$I::%s', name, coalesce(today_type, type)), ', '), string_agg(quote_ident(name), ', ' ORDER BY number)
    INTO assignments, names FROM pg_temp.tidemark_column WHERE tab = t.name AND state = 'dropped' AND generated IS NULL;
    IF assignments IS NOT NULL THEN
        filled := pg_temp.tidemark_update(t, format('UPDATE %s t SET %s FROM %s was WHERE %s', t.name, assignments, t.copy, pg_temp.tidemark_matching(t)));
        RAISE NOTICE '% has these columns again: %. Rows with their old values: %; other rows, with the default: %',
            t.name, names, filled, pg_temp.tidemark_count(t.name) - filled;
    END IF;
END $$;

CREATE FUNCTION pg_temp.tidemark_columns_back() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    t pg_temp.tidemark_table; c pg_temp.tidemark_column; o pg_temp.tidemark_object;
BEGIN
    IF current_setting('transaction_isolation') <> 'read committed' THEN
        RAISE 'this transaction may not see the latest rows' USING HINT = 'Put "SET TRANSACTION ISOLATION LEVEL READ COMMITTED;" before CALL.';
    END IF;
    PERFORM pg_temp.tidemark_survey(one) FROM pg_temp.tidemark_table one;
    FOR t IN SELECT * FROM pg_temp.tidemark_table LOOP
        PERFORM pg_temp.tidemark_rename(t);
        FOR c IN SELECT * FROM pg_temp.tidemark_column WHERE tab = t.name AND state = 'altered' AND NOT is_computed ORDER BY equality IS NULL, number LOOP
            PERFORM pg_temp.tidemark_decide(t, c);
        END LOOP;
    END LOOP;
    IF EXISTS (SELECT FROM pg_temp.tidemark_column WHERE stage IS NOT NULL AND is_retyped) THEN
        PERFORM pg_temp.tidemark_make_room();
    END IF;
    FOR t IN SELECT * FROM pg_temp.tidemark_table LOOP
        PERFORM pg_temp.tidemark_alter(t), pg_temp.tidemark_add(t), pg_temp.tidemark_fill(t);
    END LOOP;
    FOR c IN SELECT * FROM pg_temp.tidemark_column WHERE state = 'dropped' ORDER BY generated IS NOT NULL, tab, number LOOP
        IF c.generated IS NOT NULL THEN
            PERFORM pg_temp.tidemark_try(format('column %s.%I', c.tab, c.name),
                format('ALTER TABLE %s ADD COLUMN %I %s%s %s', c.tab, c.name, c.type, c.collated, c.generated));
        ELSIF c.today_type IS NOT NULL THEN
            PERFORM pg_temp.tidemark_try(format('the type of column %s.%I', c.tab, c.name),
                format('ALTER TABLE %s ALTER %I TYPE %s%s USING %2$I::%3$s', c.tab, c.name, c.type, c.collated));
        END IF;
    END LOOP;
    FOR o IN SELECT * FROM pg_temp.tidemark_object
        WHERE make IS NOT NULL AND (is_lost IS NOT false OR description IN (TABLE pg_temp.tidemark_removed)) ORDER BY ctid
    LOOP
        IF o.is_lost AND pg_temp.tidemark_find(o) IS NOT NULL THEN
            RAISE WARNING '% exists, and is left as it is', o.description USING DETAIL = 'It was: ' || o.make;
        ELSE
            PERFORM pg_temp.tidemark_try(o.description, o.make);
        END IF;
    END LOOP;
    PERFORM pg_temp.tidemark_try(format('NOT NULL of column %s.%I', tab, name), format('ALTER TABLE %s ALTER %I SET NOT NULL', tab, name))
    FROM pg_temp.tidemark_column WHERE is_required AND (state = 'dropped' OR state = 'altered' AND is_own);
END $$;

-- Names all that is still not as it was.
CREATE FUNCTION pg_temp.tidemark_name_the_rest() RETURNS void LANGUAGE plpgsql SET timezone = UTC AS $$
DECLARE
    o pg_temp.tidemark_object; f record;
BEGIN
    FOR o IN SELECT * FROM pg_temp.tidemark_object one WHERE type IS NOT NULL AND pg_temp.tidemark_find(one) IS NULL LOOP
        IF o.description IN (TABLE pg_temp.tidemark_removed) THEN
            RAISE '% had to make room, and its old form cannot be made', o.description
                USING HINT = 'The warning above has the reason. To go without it, drop it, and run the command again.';
        ELSIF NOT o.is_lost THEN
            RAISE WARNING '% was there before the transaction, and is missing now', o.description USING DETAIL = coalesce(o.make, 'Make it again if you need it.');
        END IF;
    END LOOP;
    FOR f IN SELECT *, (SELECT @FACTS@ FROM pg_attribute a WHERE attrelid = to_regclass(tab) AND attname = name) AS today FROM pg_temp.tidemark_facts LOOP
        IF f.today IS DISTINCT FROM f.facts THEN
            RAISE WARNING 'column %.% was "%", and is %', f.tab, quote_ident(f.name), f.facts, coalesce('"' || f.today || '" now', 'dropped or renamed now');
        END IF;
    END LOOP;
    FOR f IN SELECT name, attname FROM pg_temp.tidemark_table JOIN pg_attribute ON attrelid = relation AND attrelid = id AND attnum = ANY (added)
        WHERE NOT attisdropped
    LOOP
        RAISE WARNING 'the transaction has added column %.%, which stays', f.name, quote_ident(f.attname);
    END LOOP;
END $$;
