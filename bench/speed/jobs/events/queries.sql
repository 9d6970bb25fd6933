SELECT repo.name AS repo_id, count(*) AS pushes FROM events WHERE type = 'PushEvent' GROUP BY 1;
SELECT c.author.name AS author_id, count(*) AS commits FROM (SELECT unnest(payload.commits) AS c FROM events) GROUP BY 1;
SELECT user_id, count(*) AS sessions FROM (SELECT user_id, ms - lag(ms) OVER (PARTITION BY user_id ORDER BY ms) AS pause FROM (SELECT actor.id AS user_id, epoch_ms(created_at::TIMESTAMP) AS ms FROM events)) WHERE pause IS NULL OR pause > 1800000 GROUP BY 1;
SELECT DISTINCT ON (repo.id) id, actor, repo, payload FROM events ORDER BY repo.id, id DESC;
SELECT id, repo.id AS repo_id, payload, pushes FROM events JOIN (SELECT repo.id AS pushed, count(*) AS pushes FROM events WHERE type = 'PushEvent' GROUP BY 1) ON repo.id = pushed WHERE type = 'IssuesEvent';
SELECT id, actor, repo, payload, org FROM events;
SELECT repo.name AS repo_id, count(*) AS issues, max(actor.id) AS newest FROM stored WHERE payload.action = 'opened' GROUP BY 1;
